/**
 * The log is in the order of arrival, its indexes are not: an entry that went into them at once would write a page of each index for
 * every document of a commit. So the newest entries, those after `indexedTo`, are indexed later and together. They are few, and are found
 * by reading them all.
 */
import type { SqliteLimits } from './limits.ts'
import type { Statements } from './statements.ts'

/** Counts that go with the data: stored in every transaction, put back when one fails. */
export interface Counters {
  transactions: number
  lastPosition: number
  /** The highest number of a document in any table. */
  lastDocument: number
  /** The number of the newest entry of the log. */
  lastEntry: number
  /** That of the newest one that is in the indexes of the log. */
  indexedTo: number
  /** Bytes of the changes that are in no index, since the store was opened. */
  unindexedBytes: number
}

export interface LogContext {
  readonly statements: Statements
  readonly counters: Counters
  readonly limits: Pick<SqliteLimits, 'youngEntriesMax' | 'youngBytesMax'>
}

/** Counts an entry in that is in no index yet. The number of one that was deleted may come again, if it was the last. */
export function countUnindexed(counters: Counters, entry: number, bytes: number): void {
  counters.lastEntry = entry
  counters.unindexedBytes += bytes
  counters.indexedTo = Math.min(counters.indexedTo, entry - 1)
}

/** Indexes the newest entries when there are more than the limits allow. */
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
