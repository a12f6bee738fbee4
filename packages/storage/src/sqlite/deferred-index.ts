/**
 * Deferred indexing of the log. The log is append-only but its indexes are not, so indexing immediately would write a
 * page of each index for every document in a commit. The newest entries, those after `indexedTo`, are instead indexed
 * later in bulk. There are few of them, so reads simply scan them.
 */
import type { SqliteLimits } from './limits.ts'
import type { Statements } from './statements.ts'

/** In-memory counters that advance with each transaction and are restored if it fails. */
export interface Counters {
  transactions: number
  lastPosition: number
  /** The highest document number used in any table. */
  lastDocument: number
  /** The row id of the newest log entry. */
  lastEntry: number
  /** The row id of the newest indexed log entry. */
  indexedTo: number
  /** The total size of the unindexed changes written since the store was opened. */
  unindexedBytes: number
}

export interface LogContext {
  readonly statements: Statements
  readonly counters: Counters
  readonly limits: Pick<SqliteLimits, 'youngEntriesMax' | 'youngBytesMax'>
}

/** Records a new unindexed entry. SQLite may reuse the row ids of deleted entries, so `indexedTo` can decrease. */
export function countUnindexed(counters: Counters, entry: number, bytes: number): void {
  counters.lastEntry = entry
  counters.unindexedBytes += bytes
  counters.indexedTo = Math.min(counters.indexedTo, entry - 1)
}

/** Indexes all pending log entries once their number or total size exceeds its limit. */
export function indexMany(context: LogContext): void {
  const { counters, limits } = context
  const isMany = counters.lastEntry - counters.indexedTo > limits.youngEntriesMax
  if (isMany || counters.unindexedBytes > limits.youngBytesMax) indexAll(context)
}

export function indexAll({ statements, counters }: LogContext): void {
  if (counters.lastEntry > counters.indexedTo) statements.indexLog.run(counters.indexedTo)
  counters.indexedTo = counters.lastEntry
  counters.unindexedBytes = 0
}
