/** Opens a database of format 5 or 6, and runs its transactions. */
import type { StoreIdentity } from '@joinery/sync'
import { StoreError } from '@joinery/sync/internal/store'
import { possibleLoss } from '../common/loss.ts'
import { newStoreId, platformRandom } from '../common/random.ts'
import { storeFailure } from './failure.ts'
import { abortOnPageExit } from './page-exit.ts'
import { answered } from './request.ts'
import { afterRunning, timeoutError, withTimeout } from './timeout.ts'
import { abort, completed } from './transaction-end.ts'

/** Every transaction spans all object stores, so calls take effect in the order in which they were made. */
const STORES = ['heads', 'log', 'values'] as const
/** The key of the store's id in `heads`. */
const ID_KEY = 0

export type Stores = (name: (typeof STORES)[number]) => IDBObjectStore

export interface Database {
  readonly identity: StoreIdentity
  readonly lost: Promise<StoreError>
  /** Runs `work` in a transaction. A write resolves once it is durable, and stores nothing if `work` rejects. */
  run<T>(mode: IDBTransactionMode, work: (stores: Stores) => Promise<T>): Promise<T>
  close(): Promise<void>
}

export async function openDatabase(
  factory: IDBFactory,
  name: string,
  format: number,
  answerMsMax: number,
): Promise<Database> {
  const request = factory.open(name, format)
  request.onupgradeneeded = ({ oldVersion }) => {
    if (oldVersion > 0) return request.transaction!.abort()
    const [heads] = STORES.map((each) => request.result.createObjectStore(each))
    heads!.put(newStoreId(platformRandom), ID_KEY)
  }
  const database = await withTimeout(answerMsMax, answered(request), () => {
    request.onsuccess = () => request.result.close()
    return timeoutError(answerMsMax)
  })
  const connection = connectionTo(database, answerMsMax)
  try {
    const identity = await connection.run('readonly', async (stores) => ({
      continuous: stores('heads').transaction.durability === 'strict',
      storeId: await answered<string>(stores('heads').get(ID_KEY)),
    }))
    if (!identity.storeId) throw new StoreError('STORE_FORMAT', 'the store metadata is missing')
    return { identity, ...connection }
  } catch (error) {
    await connection.close()
    throw error
  }
}

function connectionTo(database: IDBDatabase, answerMsMax: number): Omit<Database, 'identity'> {
  const { lost, lose } = possibleLoss()
  const running = new Map<IDBTransaction, Promise<unknown>>()
  const stopWatching = abortOnPageExit(() => running.keys())
  let ended: StoreError | undefined
  let answers = 0
  const end = async (reason: StoreError): Promise<void> => {
    ended ??= reason
    database.close()
    // biome-ignore lint/plugin: each transaction reports its failure to its caller.
    await Promise.allSettled(running.values())
    stopWatching()
  }
  // Closing the connection lets another page delete or upgrade the database.
  database.onclose = database.onversionchange = () => {
    void end(new StoreError('STORE_GONE', 'the database was deleted, replaced or closed by the browser'))
    lose(ended!)
  }
  return {
    lost,
    async run(mode, work) {
      let transaction: IDBTransaction | undefined
      let stopTimer: (() => void) | undefined
      try {
        if (ended) throw ended
        const begun = database.transaction(STORES, mode, { durability: 'strict' })
        transaction = begun
        const done = mode === 'readwrite' && completed(begun)
        const working = work((name) => begun.objectStore(name)).then(async (result) => {
          if (done) begun.commit()
          await done
          answers += 1
          return result
        })
        const late = new Promise<never>((_, reject) => {
          // A transaction that waits behind others is not late as long as those make progress.
          const wait = (before: number): void => {
            stopTimer = afterRunning(answerMsMax, () => {
              if (answers > before && running.keys().next().value !== begun) wait(answers)
              else reject(new StoreError(done ? 'STORE_UNKNOWN' : 'STORE_IO', timeoutError(answerMsMax).message))
            })
          }
          wait(answers)
        })
        const outcome = Promise.race([working, late])
        running.set(begun, outcome)
        return await outcome
      } catch (error) {
        if (transaction) abort(transaction)
        // The transaction's error is more informative than that of an aborted request.
        throw ended?.code === 'STORE_GONE' ? ended : storeFailure(transaction?.error ?? error, 'the transaction failed')
      } finally {
        stopTimer?.()
        running.delete(transaction!)
      }
    },
    close: () => end(new StoreError('STORE_CLOSED', 'the store is closed')),
  }
}
