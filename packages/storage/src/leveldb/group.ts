import { StoreError } from '@joinery/sync'
import type { Write } from '../common/adapter.ts'
import type { DriveCache } from '../common/drive-cache.ts'
import type { Established } from '../common/identity.ts'
import { type Outcome, refused } from '../common/outcome.ts'
import type { Presence } from '../common/presence.ts'
import { Batch } from './batch.ts'
import type { Database } from './database.ts'
import { storeFailure } from './failure.ts'
import { markKey } from './keys.ts'
import { encodeStore } from './records.ts'
import type { TableGuard } from './table-guard.ts'
import { LevelTransaction } from './transaction.ts'

export interface GroupOptions {
  readonly database: Database
  readonly tables: TableGuard
  readonly established: Established
  readonly counters: { lastPosition: number }
  readonly presence: Presence
  /** There where LevelDB's own flush leaves something to do. */
  readonly driveCache?: DriveCache | undefined
  /** Nothing is written any more until the store was opened again. */
  readonly lose: (reason: StoreError) => void
}

/** Stores the writes of a turn as one batch with one flush. */
export type Group = (writes: readonly Write<LevelTransaction>[]) => Promise<readonly Outcome[]>

export function groupOver({
  database,
  tables,
  established,
  counters,
  presence,
  driveCache,
  lose,
}: GroupOptions): Group {
  const { mark, fence } = established
  let transactions = mark.transactions
  let broken: StoreError | undefined

  return async (writes) => {
    // Also beforehand: a write can make LevelDB create and delete files by name, in what may be another store by now.
    broken ??= presence.check()
    if (broken) return writes.map(() => refused(broken!))
    const batch = new Batch(database, tables.begin())
    const transaction = new LevelTransaction(batch, counters.lastPosition)
    const outcomes = writes.map((write) => runOne(write, transaction))
    if (tables.damage) return writes.map(() => refused(tables.damage!))
    counters.lastPosition = transaction.lastPosition
    if (batch.isEmpty) return outcomes
    transactions += 1
    batch.put(markKey, encodeStore({ ...mark, transactions, ...counters }))
    batch.accept()
    try {
      await batch.store()
      await driveCache?.empty()
    } catch (error) {
      // Whether the failed batch is in LevelDB's log is unknown, and what is written behind it may be lost when that log is
      // read again. So nothing more is written until the store was opened anew.
      const { message } = storeFailure(error, 'the batch failed; open the store again')
      broken = presence.check() ?? new StoreError('STORE_IO', message, { cause: error })
      lose(broken)
      return writes.map(() => refused(broken!))
    }
    // Before the fence advances: its file may belong to another store by now.
    broken = presence.check()
    if (broken) return writes.map(() => refused(broken!))
    fence.advance(transactions)
    return outcomes
  }
}

/** A write that fails, refused or because something could not be read, leaves nothing in the batch. */
function runOne(write: Write<LevelTransaction>, transaction: LevelTransaction): Outcome {
  try {
    const value = write.run(transaction)
    transaction.batch.accept()
    return { ok: true, value }
  } catch (error) {
    transaction.batch.discard()
    return refused(storeFailure(error, 'the write failed'))
  }
}
