/**
 * The process that is killed: writes without end and reports each acknowledged step as a line of JSON. It runs the
 * built package.
 *
 *     node writer.mjs STORE OPTIONS SEED      STORE: sqlite, leveldb, postgres or key-value; OPTIONS: JSON, as that
 *     store takes them
 */
import { createHash } from 'node:crypto'
import { writeSync } from 'node:fs'
import { keyValueStore } from '../../dist/key-value.js'
import { levelStore } from '../../dist/leveldb.js'
import { postgresStore } from '../../dist/postgres.js'
import { sqliteStore } from '../../dist/sqlite.js'
import { filesIn } from './files.mjs'
import { writeForever } from './steps.mjs'

const [kind, options, seed] = process.argv.slice(2)
const openers = {
  sqlite: sqliteStore,
  leveldb: levelStore,
  postgres: postgresStore,
  'key-value': ({ folder, ...options }) => keyValueStore(filesIn(folder), options),
}

const store = await openers[kind](JSON.parse(options))
await writeForever(store, {
  seed: Number(seed),
  // Any other write would take its whole group past the journal.
  mostlyAppends: JSON.parse(options).journal,
  name: `${process.pid}`,
  // Written at once and as a whole, so that a line that the parent reads was acknowledged before the kill.
  report: (line) => writeSync(1, `${JSON.stringify(line)}\n`),
  sumOf: (bytes) => createHash('sha256').update(bytes).digest('hex'),
})
