/** Connects with a token that the server rejects. The client renews it only if the `goodbye` frame arrives. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { createSyncServer } from 'joinery/server'
import { connect, schema } from './visit.mjs'

const authenticate = (_, { key }) => key === 'new' && { tenant: 'home' }
const sync = await createSyncServer({ store: 'memory:', authenticate })
const server = createServer(sync.handler).on('upgrade', sync.upgrade)
await once(server.listen(0, '127.0.0.1'), 'listening')

const tokens = ['old', 'new']
const client = connect(`http://127.0.0.1:${server.address().port}`, { auth: () => tokens.shift() })
const trip = client.open('trip', schema)
await trip.ready
trip.change(({ notes }) => notes.insert(0, 'a'))
await trip.saved()
await sync.close()
await client.close()
server.close()
