/** The bytes on disk that a snapshot adds to each store, beside the length of Loro's. */
import { mkdtempSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { openStore } from '@joinery/storage/url'
import { startPostgres } from '@joinery/test-servers'
import pg from 'pg'
import { call } from '../client/stage.mjs'
import { documents } from './documents.mjs'
import { COPIES, fill } from './fill.mjs'

function bytesIn(folder) {
  const files = readdirSync(folder, { recursive: true }).map((name) => statSync(join(folder, name)))
  return files.reduce((sum, file) => sum + (file.isFile() ? file.size : 0), 0)
}

async function inFiles(stage, kind, bytes) {
  const folder = mkdtempSync(join(stage.directory, kind))
  const url = { kind, path: join(folder, 'store') }
  await fill(await openStore(url), bytes)
  // LevelDB turns its log into a table when it is opened.
  await (await openStore(url)).close()
  return bytesIn(folder)
}

async function inPostgres(address, bytes) {
  await fill(await openStore({ kind: 'postgres', address }), bytes)
  const client = new pg.Client(address)
  await client.connect()
  const { rows } = await client.query("SELECT pg_total_relation_size('joinery.snapshots') AS bytes")
  await client.query('DROP SCHEMA joinery CASCADE')
  await client.end()
  return Number(rows[0].bytes)
}

async function inIndexedDb(stage, compress, bytes) {
  const browser = await stage.newBrowser()
  await call(await stage.newPage(browser), 'fill', bytes, compress)
  await browser.stop()
  return bytesIn(join(browser.profile, 'Default', 'IndexedDB'))
}

export async function sizeRows(stage) {
  const all = [...documents()]
  const postgres = await startPostgres()
  const stores = {
    'plain snapshot': (bytes) => bytes.length * COPIES,
    SQLite: (bytes) => inFiles(stage, 'sqlite', bytes),
    LevelDB: (bytes) => inFiles(stage, 'leveldb', bytes),
    PostgreSQL: (bytes) => inPostgres(postgres.url, bytes),
    IndexedDB: (bytes) => inIndexedDb(stage, false, bytes),
    'IndexedDB, compress': (bytes) => inIndexedDb(stage, true, bytes),
  }
  try {
    const rows = []
    for (const [metric, sizeWith] of Object.entries(stores)) {
      const empty = await sizeWith(new Uint8Array(0))
      for (const { name, ours, theirs } of all) {
        rows.push({ name, metric, value: ((await sizeWith(ours)) - empty) / COPIES, peer: theirs.length })
      }
    }
    return rows
  } finally {
    await postgres.remove()
  }
}
