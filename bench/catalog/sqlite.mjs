/** The catalog's entries in SQLite: JSON metadata, an index on each field, FTS5, and prepared statements. */
import { DatabaseSync } from 'node:sqlite'
import { entryOf, metadataOf } from './stage.mjs'

const FIELDS = Object.keys(metadataOf(0))
const PAGE = 50

function insert(db, from, to) {
  const addEntry = db.prepare(`INSERT INTO entries VALUES (?, ?, ?, ${FIELDS.map(() => '?')})`)
  const addWords = db.prepare('INSERT INTO words (rowid, text) VALUES (?, ?)')
  db.exec('BEGIN')
  for (let i = from; i < to; i += 1) {
    const [{ id }, metadata] = [entryOf(i), metadataOf(i)]
    addEntry.run(i, id, JSON.stringify(metadata), ...Object.values(metadata))
    addWords.run(i, [id, ...Object.values(metadata)].join(' '))
  }
  db.exec('COMMIT')
}

export function fillSqlite(path, count) {
  const db = new DatabaseSync(path)
  db.exec(`CREATE TABLE entries (n INTEGER PRIMARY KEY, id TEXT UNIQUE, metadata TEXT, ${FIELDS})`)
  db.exec("CREATE VIRTUAL TABLE words USING fts5(text, content='')")
  insert(db, 0, count)
  for (const field of FIELDS) db.exec(`CREATE INDEX by_${field} ON entries (${field}, id)`)
  db.exec("INSERT INTO words (words) VALUES ('optimize'); ANALYZE; PRAGMA journal_mode = WAL")
  db.close()
}

/** Opens the database with a cache that can hold all of it. */
export function openSqlite(path) {
  const db = new DatabaseSync(path)
  db.exec('PRAGMA cache_size = -256000')
  return {
    /** Returns a function from the condition's parameters to the first page of entries. */
    prepare(condition, sort = 'id') {
      const order = sort.startsWith('-') ? `${sort.slice(1)} DESC` : sort
      // Like the catalog, read one more entry to learn whether there is another page.
      const select = db.prepare(
        `SELECT id, metadata FROM entries WHERE ${condition} ORDER BY ${order} LIMIT ${PAGE + 1}`,
      )
      return (parameters) =>
        select
          .all(...parameters)
          .slice(0, PAGE)
          .map(({ id, metadata }) => ({ kind: 'snapshots', id, metadata: JSON.parse(metadata) }))
    },
    insert: (from, to) => insert(db, from, to),
    close: () => db.close(),
  }
}
