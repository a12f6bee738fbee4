import { StoreError } from '@joinery/sync/internal/store'
import type { Write } from '../common/adapter.ts'
import { type Outcome, refused } from '../common/outcome.ts'
import { type Connection, putMark } from './connection.ts'
import { timeoutError, withTimeout } from './timeout.ts'
import { IndexedDbTransaction } from './transaction.ts'
import { abort, completed } from './transaction-end.ts'

type Writes = readonly Write<IndexedDbTransaction>[]

/** Returns a flush function that stores a batch of writes in one transaction. */
export function groupOver(connection: Connection, answerMsMax: number): (writes: Writes) => Promise<Outcome[]> {
  const together = async (writes: Writes) => {
    const transaction = connection.write()
    const unknown = () => {
      abort(transaction)
      return new StoreError('STORE_UNKNOWN', timeoutError(answerMsMax).message)
    }
    return withTimeout(answerMsMax, storeTogether(connection, transaction, writes), unknown)
  }
  return async function flush(writes) {
    try {
      return await together(writes)
    } catch (error) {
      const refusal = connection.failure(error, 'the transaction failed')
      const isFinal = writes.length === 1 || connection.lost || refusal.code === 'STORE_UNKNOWN'
      if (isFinal) return writes.map(() => refused(refusal))
    }
    // The batch was rolled back. Retry each write in its own transaction, so that only the faulty one fails.
    const outcomes: Outcome[] = []
    for (const write of writes) outcomes.push(...(await flush([write])))
    return outcomes
  }
}

/** Runs the writes and resolves once the transaction is durable. If it rejects, nothing was stored. */
async function storeTogether(connection: Connection, transaction: IDBTransaction, writes: Writes): Promise<Outcome[]> {
  const done = completed(transaction)
  try {
    const group = new IndexedDbTransaction(transaction)
    const reads = writes.map(({ document }) => document && group.readHead(document))
    const [mark] = await Promise.all([connection.ownMark(transaction), ...reads])
    group.lastPosition = mark.lastPosition
    const outcomes: Outcome[] = []
    for (const write of writes) outcomes.push(await runOne(group, write))
    group.storeHeads()
    const { lastPosition } = group
    if (lastPosition > mark.lastPosition) putMark(transaction, { ...mark, lastPosition })
    transaction.commit()
    await done
    return outcomes
  } catch (error) {
    abort(transaction)
    // The transaction's error is more informative than that of an aborted request.
    throw transaction.error ?? error
  }
}

/** Runs one write. A `StoreError` fails only that write; other errors may leave it half done and abort the batch. */
async function runOne(group: IndexedDbTransaction, write: Write<IndexedDbTransaction>): Promise<Outcome> {
  try {
    return { ok: true, value: await write.run(group) }
  } catch (error) {
    if (error instanceof StoreError) return refused(error)
    throw error
  }
}
