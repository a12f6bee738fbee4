import { StoreError, type StoreIdentity } from '@joinery/sync'
import { newStoreId, type RandomBytes } from '../common/random.ts'
import { toBytes } from '../common/text.ts'
import type { Counters, LogContext } from '../sqlite/deferred-index.ts'
import type { DurableObjectLimits } from './limits.ts'
import { LogReads } from './log/reads.ts'
import { firstRow, numberOf, type ObjectSql, type ObjectStorage } from './platform.ts'
import { migrations, prefixed } from './schema.ts'
import { objectStatements } from './statements.ts'

export interface OpenedStore extends LogContext {
  readonly identity: StoreIdentity
  readonly sql: ObjectSql
  readonly log: LogReads
}

interface OpenOptions {
  readonly epoch: string
  readonly random: RandomBytes
  readonly limits: DurableObjectLimits
}

/** Returns whether a Durable Object contains a store. Writes nothing, so an unused object stays empty. */
export function hasStore(storage: ObjectStorage): boolean {
  if (typeof storage.sql?.exec !== 'function') {
    throw new StoreError('STORE_ARGUMENT', 'expected ctx.storage of a Durable Object that is backed by SQLite')
  }
  return numberOf(storage.sql, "EXISTS (SELECT 1 FROM sqlite_schema WHERE name = 'joinery_store')") === 1
}

export function openStore(storage: ObjectStorage, options: OpenOptions): OpenedStore {
  const { sql } = storage
  const format = hasStore(storage) ? readFormat(sql) : 0
  if (format < migrations.length) storage.transactionSync(() => upgrade(sql, format))
  const log = new LogReads(sql)
  return {
    sql,
    log,
    counters: readCounters(sql, log),
    identity: establishIdentity(sql, options),
    statements: objectStatements(sql, log, options.limits.readBytesMax),
    limits: { youngEntriesMax: 0, youngBytesMax: 0 },
  }
}

function readFormat(sql: ObjectSql): number {
  const format = numberOf(sql, 'SELECT format FROM joinery_store')
  if (format >= 1 && format <= migrations.length) return format
  throw new StoreError('STORE_FORMAT', `expected a store of format ${migrations.length} or older, got format ${format}`)
}

function upgrade(sql: ObjectSql, format: number): void {
  for (const step of migrations.slice(format)) sql.exec(prefixed(step()))
  sql.exec('UPDATE joinery_store SET format = ?', migrations.length)
}

/** Keeps the store's id if the epoch is unchanged. The epoch takes the place of the fence file's token. */
function establishIdentity(sql: ObjectSql, { epoch, random }: OpenOptions): StoreIdentity {
  const token = toBytes(epoch)
  const query = 'SELECT CAST(store_id AS TEXT) AS id FROM joinery_store WHERE fence_token = ?'
  const kept = firstRow<{ id: string }>(sql, query, token)?.id
  if (kept) return { storeId: kept, continuous: true }
  const storeId = newStoreId(random)
  sql.exec('UPDATE joinery_store SET store_id = ?, fence_token = ?', toBytes(storeId), token)
  return { storeId, continuous: false }
}

function readCounters(sql: ObjectSql, log: LogReads): Counters {
  const lastIn = (table: string) => numberOf(sql, `SELECT coalesce(max(document), 0) FROM joinery_${table}`)
  return {
    lastPosition: log.lastPosition(),
    lastDocument: Math.max(...['documents', 'log', 'snapshots'].map(lastIn)),
    transactions: 0,
    lastEntry: 0,
    indexedTo: 0,
    unindexedBytes: 0,
  }
}
