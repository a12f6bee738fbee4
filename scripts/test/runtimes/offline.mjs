/** Stores an edit while the server is down, and waits to be killed. */
import { sqliteStore } from 'joinery/storage/sqlite'
import { connect, schema } from './visit.mjs'

const [url, word] = process.argv.slice(2)
const trip = connect(url, { nodeId: 'phone', storage: sqliteStore({ path: 'phone.sqlite' }) }).open('trip', schema)
await trip.ready
trip.change(({ notes }) => notes.insert(notes.length, word))
await trip.durable()
console.log('stored')
