/** The one row of the table `store`: the counters, and the identity that the fence vouches for. */
import { existsSync } from 'node:fs'
import { missingStepsValue } from '@joinery/sync/internal/store'
import { valueChecksum } from '../common/checksums.ts'
import {
  beginIdentity,
  continueIdentity,
  type Established,
  type IdentityOptions,
  missingSteps,
  newMark,
  type StoreMark,
} from '../common/identity.ts'
import { toBytes, toText } from '../common/text.ts'
import type { Counters } from './deferred-index.ts'
import { rollBack, type SqliteDatabase } from './driver.ts'
import { damaged } from './failure.ts'
import { Backlog } from './journal/backlog.ts'
import type { JournalContext, LeftJournal } from './journal/lifecycle.ts'
import type { Statements } from './statements.ts'

interface StoreRow {
  readonly store_id: Uint8Array
  readonly fence_token: Uint8Array
  readonly transactions: number
  readonly last_position: number
  readonly indexed_to: number
  readonly last_entry: number
  readonly last_document: number
}

/**
 * Reads the store's row. `last_document` is the maximum across all tables. Otherwise a new document could reuse the
 * number of a lost one and inherit its log and snapshot.
 */
const STORE_ROW = `SELECT *, (SELECT coalesce(max(entry), 0) FROM log) AS last_entry, max(
    (SELECT coalesce(max(document), 0) FROM documents), (SELECT coalesce(max(document), 0) FROM snapshots),
    (SELECT coalesce(max(document), 0) FROM log WHERE young IS NULL),
    (SELECT coalesce(max(document), 0) FROM log WHERE entry > indexed_to)) AS last_document
  FROM store`

type StoreName = Omit<StoreMark, 'transactions'>

export function readStoreRow(database: SqliteDatabase): { readonly name: StoreName; readonly counters: Counters } {
  const row = database.prepare(STORE_ROW).get() as StoreRow | undefined
  if (row === undefined) throw damaged('the store id is missing')
  const counters = {
    transactions: row.transactions,
    lastPosition: row.last_position,
    lastEntry: row.last_entry,
    lastDocument: row.last_document,
    indexedTo: row.indexed_to,
    unindexedBytes: 0,
  }
  return { name: { storeId: toText(row.store_id), token: row.fence_token }, counters }
}

interface Found extends Pick<IdentityOptions, 'random' | 'isMixed'> {
  readonly name: StoreName
  readonly left: LeftJournal
}

/** Keeps the store's identity if the fence file matches. Otherwise writes a new identity, then a new fence file. */
export function establishIdentity(
  { file, database, statements, counters }: JournalContext,
  { name, left, random, isMixed }: Found,
): Established {
  const mark = { ...name, transactions: counters.transactions }
  const fencePath = `${file}.fence`
  if (mark.token.length === 0 && existsSync(fencePath)) {
    throw damaged(`all of its data was in ${file}-wal, which is missing or damaged`)
  }
  const noted = statements.value.get(toBytes(missingStepsValue)) as { readonly value: Uint8Array } | undefined
  const notedMissing = noted && Buffer.from(noted.value).toString()
  const options = { mark, fencePath, random, notedMissing, isMixed, isEmptied: left === 'lost' }
  const continued = continueIdentity(options)
  if (continued !== undefined) return continued
  // The journal cannot be read with the new token.
  if (left instanceof Backlog) left.commit()
  const begun = beginIdentity(options, remark(database, statements, options))
  counters.transactions = begun.mark.transactions
  return begun
}

function remark(database: SqliteDatabase, { putValue }: Statements, options: IdentityOptions): StoreMark {
  const mark = newMark(options)
  const rename = database.prepare('UPDATE store SET store_id = ?, fence_token = ?, transactions = ?')
  const missing = String(missingSteps(options))
  database.exec('BEGIN')
  try {
    rename.run(toBytes(mark.storeId), mark.token, mark.transactions)
    if (missing !== '0')
      putValue.run(toBytes(missingStepsValue), toBytes(missing), valueChecksum(missingStepsValue, missing))
    database.exec('COMMIT')
  } catch (error) {
    rollBack(database)
    throw error
  }
  return mark
}
