/**
 * Group commit: writes that arrive in one event loop turn, or during a flush, share a transaction and a flush. The
 * flush does not block the event loop, but no caller sees the transaction's data until it completes.
 */
import type { StoreError } from '@joinery/sync'
import type { Answer, Write } from '../common/adapter.ts'
import { type FullDisk, withinSpace } from '../common/disk-space.ts'
import type { Fence } from '../common/fence.ts'
import type { FileWatch } from '../common/file-watch.ts'
import { type Outcome, refused } from '../common/outcome.ts'
import { indexMany, type LogContext } from './deferred-index.ts'
import { rollBack, type SqliteDatabase } from './driver.ts'
import { flushFailure, storeFailure } from './failure.ts'
import { isolateFaults, runOne } from './isolate-faults.ts'
import type { AttachedJournal } from './journal/lifecycle.ts'
import type { LogFile } from './log-file.ts'
import { SqliteTransaction } from './transaction.ts'

export interface GroupContext extends LogContext {
  readonly database: SqliteDatabase
  readonly fence: Fence
  readonly log: LogFile
  readonly journal: AttachedJournal | undefined
  readonly full: FullDisk
  readonly fileWatch: FileWatch
  /** Reports that the store accepts no more writes until it is reopened. */
  readonly lose: (reason: StoreError) => void
}

export class Group {
  readonly #context: GroupContext
  #flushing: Promise<unknown> | undefined
  #failure: StoreError | undefined
  /** The number of the last transaction that a flush of the write-ahead log has covered. */
  flushed: number | undefined

  constructor(context: GroupContext) {
    this.#context = context
  }

  /** Whether a flush has failed, so that it is unknown what the files hold. */
  get hasFailed(): boolean {
    return this.#failure?.code === 'STORE_IO'
  }

  get #broken(): StoreError | undefined {
    return this.#failure ?? this.#context.fileWatch.gone
  }

  /** Stores a batch of writes. Must not be called concurrently. */
  flush(writes: readonly Write<SqliteTransaction>[]): Answer<readonly Outcome[]> {
    if (this.#broken !== undefined) return writes.map(() => refused(this.#broken!))
    const { counters, full } = this.#context
    const before = counters.transactions
    const outcomes = isolateFaults(withinSpace(full(), writes), (some) => attempt(this.#context, some), storeFailure)
    return outcomes.some(({ ok }) => ok) ? this.#flush(outcomes, counters.transactions > before) : outcomes
  }

  #flush(outcomes: readonly Outcome[], isCounted: boolean): Promise<readonly Outcome[]> {
    const { counters, fence, log, fileWatch, lose } = this.#context
    const { transactions } = counters
    const flushed = new Promise<readonly Outcome[]>((resolve) => {
      log.flush((cause) => {
        this.#flushing = undefined
        // Check for moved files before updating the fence file, which may now belong to another store.
        const gone = fileWatch.check()
        if (cause === null && gone === undefined) {
          // During upkeep, the journal may have advanced the fence further.
          if (isCounted) fence.advance(transactions)
          this.flushed = transactions
          resolve(outcomes)
          return
        }
        const broken = gone ?? flushFailure('the write-ahead log', cause)
        this.#failure = broken
        lose(broken)
        resolve(outcomes.map((outcome) => (outcome.ok ? refused(broken) : outcome)))
      })
    })
    this.#flushing = flushed
    return flushed
  }

  /** Runs a read, and returns the result only once all writes visible to that read are durable. */
  read<T>(read: () => Answer<T>): Answer<T> {
    if (this.#broken !== undefined) throw this.#broken
    const answer = read()
    return this.#flushing === undefined ? answer : this.#once(this.#flushing, answer)
  }

  async #once<T>(flushed: Promise<unknown>, answer: Answer<T>): Promise<T> {
    await flushed
    if (this.#broken !== undefined) throw this.#broken
    return answer
  }
}

/** Runs writes in one transaction, without flushing it. */
function attempt(context: GroupContext, writes: readonly Write<SqliteTransaction>[]): readonly Outcome[] {
  const { statements, counters, journal } = context
  journal?.backlog.commit()
  const before = { ...counters }
  try {
    statements.begin.run()
    const transaction = new SqliteTransaction(context)
    const outcomes = writes.map((write) => runOne(write, transaction))
    if (!outcomes.some(({ ok }) => ok)) {
      statements.rollback.run()
      Object.assign(counters, before)
      return outcomes
    }
    indexMany(context)
    // The journal takes numbers while upkeep runs, so upkeep takes none.
    if (!journal || writes.some(({ isUpkeep }) => !isUpkeep)) counters.transactions += 1
    statements.saveCounters.run(counters.transactions, counters.lastPosition, counters.indexedTo)
    statements.commit.run()
    return outcomes
  } catch (error) {
    Object.assign(counters, before)
    rollBack(context.database)
    throw error
  }
}
