import { sqliteStore } from 'joinery/storage/sqlite'
import { visit } from './visit.mjs'

const [url, word] = process.argv.slice(2)
console.log(JSON.stringify(await visit(url, word, sqliteStore({ path: 'phone.sqlite' }))))
