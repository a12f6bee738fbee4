/** Builds a new database from the readable rows of a damaged one. Checksums are verified later, on each read. */
import { constants, existsSync } from 'node:fs'
import { chmod, copyFile, open, realpath } from 'node:fs/promises'
import { join } from 'node:path'
import { headChecksum } from '../common/checksums.ts'
import { type DamagedCopy, inTemporaryDirectory, nothingReadable } from '../common/damaged-copy.ts'
import { createFence, isCaughtUp } from '../common/fence.ts'
import type { StoreMark } from '../common/identity.ts'
import { type HeadRow, headOf } from '../common/sql-reads.ts'
import { toText } from '../common/text.ts'
import { sqliteStore } from '../sqlite.ts'
import { compareDigests } from './digests.ts'
import { nodeDriver, type SqliteDatabase } from './driver.ts'
import { isRefusedRow, storeFailure } from './failure.ts'
import { journalPath, readJournalFile } from './journal/file.ts'
import { Records } from './journal/records.ts'
import { CHECKSUMS_FORMAT, newStore } from './open.ts'
import { type Row, scanRows, scanTable } from './readable-rows.ts'
import { applicationId, format, hasJournal, journalFormat, migrations } from './schema.ts'

const PAGE_COUNT_OFFSET = 28

export function openDamagedCopy(path: string): Promise<DamagedCopy> {
  return inTemporaryDirectory(async (directory) => {
    const original = existsSync(path) ? await realpath(path) : path
    const [damaged, rebuilt] = [join(directory, 'damaged'), join(directory, 'rebuilt')]
    let mark: StoreMark
    let isMixed: boolean
    try {
      await copyFiles(original, damaged)
      await copyIfPresent(journalPath(original), journalPath(rebuilt))
      const [from, to] = [nodeDriver.open(damaged), nodeDriver.open(rebuilt)]
      try {
        mark = rebuild(from, to)
        if (hasJournal(formatOf(from))) {
          if (existsSync(journalPath(rebuilt))) mark = markWithJournal(rebuilt, mark)
          else to.exec(`PRAGMA user_version = ${format}`)
        }
        isMixed = compareDigests(from, true).isMixed
      } finally {
        from.close()
        to.close()
      }
    } catch (error) {
      throw storeFailure(error, `cannot read ${path}`)
    }
    // Create a fence file so that the copy keeps the store id, which is needed to find the store's attached files.
    if (mark.token.length > 0) createFence(`${rebuilt}.fence`, mark).close()
    const store = await sqliteStore({ path: rebuilt, limits: { checkedBytesMax: 0 } })
    return { store, isCurrent: !isMixed && isCaughtUp(`${original}.fence`, mark) }
  })
}

async function copyIfPresent(original: string, copy: string): Promise<void> {
  if (!existsSync(original)) return
  await copyFile(original, copy, constants.COPYFILE_FICLONE)
  await chmod(copy, 0o600)
}

/** Returns the mark that a database has once its journal is recovered. */
function markWithJournal(file: string, mark: StoreMark): StoreMark {
  const content = readJournalFile(journalPath(file))
  const recovered = content && new Records(content, mark.token).following(mark.transactions)
  return { ...mark, transactions: mark.transactions + (recovered?.length ?? 0) }
}

async function copyFiles(original: string, copy: string): Promise<void> {
  for (const end of ['', '-wal']) await copyIfPresent(original + end, copy + end)
  const file = await open(copy, constants.O_RDWR | constants.O_CREAT)
  try {
    // Zero the header's page count so that SQLite accepts a truncated file. This also makes an empty file non-empty, so
    // that SQLite does not ignore its WAL.
    await file.write(Buffer.alloc(4), 0, 4, PAGE_COUNT_OFFSET)
  } finally {
    await file.close()
  }
}

function rebuild(from: SqliteDatabase, to: SqliteDatabase): StoreMark {
  const version = formatOf(from)
  to.exec(`BEGIN; PRAGMA application_id = ${applicationId}; PRAGMA user_version = ${version};
    ${migrations.slice(0, version).join('')}`)
  for (const table of ['store', 'tenants', 'documents', 'log', 'snapshots', 'receipts']) {
    scanTable(from, { ...inserting(to, table), from: table })
  }
  copyNames(from, to, version >= CHECKSUMS_FORMAT)
  to.exec(newStore.replace('INSERT', 'INSERT OR IGNORE'))
  // Index all entries, because the `indexed_to` counter may have been lost.
  if (version >= 3)
    to.exec('UPDATE log SET young = NULL WHERE young IS NOT NULL; UPDATE store SET indexed_to = 1 << 52')
  to.exec('COMMIT')
  const row = to.prepare('SELECT store_id AS id, fence_token AS token, transactions FROM store').get()
  const { id, ...rest } = row as Omit<StoreMark, 'storeId'> & { readonly id: Uint8Array }
  return { storeId: toText(id), ...rest }
}

/** Returns the format version. Throws if the first page, which locates all tables, is unreadable. */
function formatOf(database: SqliteDatabase): number {
  let version = 0
  const onRow = ([found]: Row): void => {
    version = Number(found)
  }
  const isRead = scanRows(database, { columns: ['user_version'], from: 'pragma_user_version, sqlite_schema', onRow })
  if (!isRead || version < 1 || version > journalFormat) throw nothingReadable()
  return version
}

/** Returns a function that runs `sql` for a row, skipping corrupt rows that violate a type or constraint. */
function running(database: SqliteDatabase, sql: string): (row: Row) => void {
  const statement = database.prepare(sql)
  return (row) => {
    try {
      statement.run(...row)
    } catch (error) {
      if (!isRefusedRow(error)) throw error
    }
  }
}

function inserting(database: SqliteDatabase, table: string) {
  const found = database.prepare(`SELECT name FROM pragma_table_info('${table}')`).all() as { name: string }[]
  const columns = found.map(({ name }) => name)
  return { columns, onRow: running(database, `INSERT INTO ${table} VALUES (${columns.map(() => '?').join(', ')})`) }
}

/** Recovers record names from indexes. Each lost record gets a stub with a bad checksum, so errors can name it. */
function copyNames(from: SqliteDatabase, to: SqliteDatabase, hasChecksums: boolean): void {
  scanRows(from, { ...inserting(to, 'tenants'), from: 'tenants INDEXED BY sqlite_autoindex_tenants_1' })
  const values = inserting(to, 'host_values')
  scanRows(from, { ...values, from: 'host_values NOT INDEXED' })
  if (!hasChecksums) return
  const addValue = running(to, "INSERT INTO host_values VALUES (?, x'', -1)")
  const names: Row[] = []
  const index = { columns: ['name'], from: 'host_values INDEXED BY host_values_names' }
  scanRows(from, { ...index, onRow: (row) => void names.push(row) })
  for (const [name] of names) {
    if (!(name instanceof Uint8Array)) continue
    scanRows(from, { ...values, from: `host_values NOT INDEXED WHERE name = x'${Buffer.from(name).toString('hex')}'` })
    addValue([name])
  }
  const heads = { columns: ['document', 'tenant', 'id'], from: 'documents INDEXED BY sqlite_autoindex_documents_1' }
  scanRows(from, { ...heads, onRow: naming(to) })
}

/** Returns a function that restores the tenant and id of a missing or damaged head from an index row. */
function naming(database: SqliteDatabase): (row: Row) => void {
  const find = database.prepare('SELECT * FROM documents JOIN tenants USING (tenant) WHERE document = ?')
  const name = running(
    database,
    `INSERT INTO documents VALUES (?, ?, ?, 0, x'', 0, x'', 0, 0, -1)
      ON CONFLICT (document) DO UPDATE SET tenant = excluded.tenant, id = excluded.id`,
  )
  return (row) => {
    const found = find.get(row[0] ?? null) as (HeadRow & { readonly name: Uint8Array }) | undefined
    const head = found && headOf(toText(found.name), found)
    if (head === undefined || (head.checksum ?? headChecksum(head)) !== headChecksum(head)) name(row)
  }
}
