import { StoreError } from '@joinery/sync'
import type { Write } from '../common/adapter.ts'
import { type FullDisk, withinSpace } from '../common/disk-space.ts'
import type { DriveCache } from '../common/drive-cache.ts'
import type { FileWatch } from '../common/file-watch.ts'
import { type Outcome, refused } from '../common/outcome.ts'
import { Batch } from './batch.ts'
import { storeFailure } from './failure.ts'
import { markKey } from './keys.ts'
import type { OpenedStore } from './open.ts'
import { Reclaimable } from './reclaim.ts'
import { encodeStore } from './records.ts'
import { LevelTransaction } from './transaction.ts'

export interface GroupOptions extends Pick<OpenedStore, 'database' | 'tables' | 'established' | 'counters'> {
  readonly fileWatch: FileWatch
  readonly full: FullDisk
  /** Set on macOS, where LevelDB's own flush does not empty the drive's cache. */
  readonly driveCache?: DriveCache | undefined
  /** Reports that the store accepts no more writes until it is reopened. */
  readonly lose: (reason: StoreError) => void
}

/** Stores a group of writes as one batch with a single flush. */
export type Group = (writes: readonly Write<LevelTransaction>[]) => Promise<readonly Outcome[]>

export function groupOver({
  database,
  tables,
  established,
  counters,
  fileWatch,
  full,
  driveCache,
  lose,
}: GroupOptions): Group {
  const { mark, fence } = established
  const reclaimable = new Reclaimable(database)
  let transactions = mark.transactions
  let broken: StoreError | undefined

  return async (writes) => {
    // Check for moved files first: LevelDB creates and deletes files by path, so it could damage another store.
    broken ??= fileWatch.check()
    if (broken) return writes.map(() => refused(broken!))
    const batch = new Batch(database, tables.begin())
    const transaction = new LevelTransaction(batch, counters.lastPosition)
    const outcomes = withinSpace(full(), writes).map((write) => runOne(write, transaction))
    for (const key of transaction.shrunk) reclaimable.add(key)
    if (tables.damage) return writes.map(() => refused(tables.damage!))
    counters.lastPosition = transaction.lastPosition
    if (batch.isEmpty) return outcomes
    transactions += 1
    batch.put(markKey, encodeStore({ ...mark, transactions, ...counters }))
    batch.accept()
    try {
      await batch.store()
      await driveCache?.empty()
      // Checked after the write, so that a store never becomes full while it has space to reclaim.
      if (reclaimable.isWorthwhile && full()) await reclaimable.reclaim()
    } catch (error) {
      // The failed batch may or may not be in LevelDB's log, and anything written after it could be lost on recovery.
      // Reject all writes until the store is reopened.
      const { message } = storeFailure(error, 'the batch write failed; reopen the store')
      broken = fileWatch.check() ?? new StoreError('STORE_IO', message, { cause: error })
      lose(broken)
      return writes.map(() => refused(broken!))
    }
    // Check for moved files before updating the fence file, which may now belong to another store.
    broken = fileWatch.check()
    if (broken) return writes.map(() => refused(broken!))
    fence.advance(transactions)
    return outcomes
  }
}

/** Runs one write. If it fails for any reason, its operations are discarded from the batch. */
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
