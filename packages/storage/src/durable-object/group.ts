/**
 * Group commit: a batch of writes shares one transaction and one `storage.sync()`. Reads do not wait for it, because
 * the object's output gate holds back every outgoing message until earlier writes are durable.
 */
import { type NewEntry, StoreError } from '@joinery/sync'
import type { Adapter, Write } from '../common/adapter.ts'
import { toStoreError } from '../common/failure.ts'
import { possibleLoss } from '../common/loss.ts'
import { type Outcome, refused } from '../common/outcome.ts'
import { isolateFaults, runOne } from '../sqlite/isolate-faults.ts'
import type { SqliteTransaction } from '../sqlite/transaction.ts'
import { storeFailure } from './failure.ts'
import type { DurableObjectLimits } from './limits.ts'
import type { OpenedStore } from './open.ts'
import type { ObjectStorage } from './platform.ts'
import { RESERVE_BYTES } from './reserve.ts'
import { ObjectTransaction } from './transaction.ts'

export function objectGroup(
  storage: ObjectStorage,
  context: OpenedStore,
  { databaseBytesMax }: DurableObjectLimits,
  isEssential: (entry: NewEntry) => boolean,
): Pick<Adapter<unknown, SqliteTransaction>, 'flush' | 'full' | 'lost'> {
  const { lost, lose } = possibleLoss()
  let broken: StoreError | undefined

  function full(): StoreError | undefined {
    if (storage.sql.databaseSize < databaseBytesMax) return undefined
    return new StoreError('STORE_FULL', `the Durable Object has reached its limit of ${databaseBytesMax} bytes`)
  }

  const mayUseReserve = (entry: NewEntry): boolean =>
    storage.sql.databaseSize < databaseBytesMax + RESERVE_BYTES && isEssential(entry)

  function attempt(writes: readonly Write<SqliteTransaction>[]): readonly Outcome[] {
    const counters = { ...context.counters }
    const transaction = new ObjectTransaction({ ...context, counters }, full(), mayUseReserve)
    const run = (write: Write<SqliteTransaction>) => runOne({ run: () => transaction.apply(write) }, transaction)
    const outcomes = storage.transactionSync(() => writes.map(run))
    Object.assign(context.counters, counters)
    return outcomes
  }

  async function flush(writes: readonly Write<SqliteTransaction>[]): Promise<readonly Outcome[]> {
    if (broken) return writes.map(() => refused(broken!))
    const outcomes = isolateFaults(writes, attempt, storeFailure)
    try {
      await storage.sync()
      return outcomes
    } catch (error) {
      broken = toStoreError(error, 'the storage of the Durable Object has failed')
      lose(broken)
      const unknown = toStoreError(error, 'the write was not confirmed', 'STORE_UNKNOWN')
      return outcomes.map((outcome) => (outcome.ok ? refused(unknown) : outcome))
    }
  }

  return { flush, full, lost }
}
