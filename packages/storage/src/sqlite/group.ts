/**
 * Group commit: the writes of a turn, and of the time a flush takes, are one transaction and one flush of the log. The event loop
 * goes on during the flush; no caller is answered from it before it has ended.
 */
import { StoreError } from '@joinery/sync'
import type { Answer, Write } from '../common/adapter.ts'
import type { Fence } from '../common/fence.ts'
import { type Outcome, refused, runWrite } from '../common/outcome.ts'
import type { Presence } from '../common/presence.ts'
import { indexMany, type LogContext } from './deferred-index.ts'
import { storeFailure } from './failure.ts'
import type { LogFile } from './log-file.ts'
import type { Statements } from './statements.ts'
import { SqliteTransaction } from './transaction.ts'

export interface GroupContext extends LogContext {
  readonly fence: Fence
  readonly log: LogFile
  readonly presence: Presence
  /** Nothing is written any more until the store was opened again. */
  readonly lose: (reason: StoreError) => void
}

export class Group {
  readonly #context: GroupContext
  #flushing: Promise<unknown> | undefined
  #failure: StoreError | undefined

  constructor(context: GroupContext) {
    this.#context = context
  }

  get #broken(): StoreError | undefined {
    return this.#failure ?? this.#context.presence.gone
  }

  /** Stores writes. One call at a time. */
  flush(writes: readonly Write<SqliteTransaction>[]): Answer<readonly Outcome[]> {
    if (this.#broken !== undefined) return writes.map(() => refused(this.#broken!))
    const outcomes = runTransaction(this.#context, writes)
    if (!outcomes.some(({ ok }) => ok)) return outcomes
    const flushed = this.#flush(outcomes)
    this.#flushing = flushed
    return flushed
  }

  #flush(outcomes: readonly Outcome[]): Promise<readonly Outcome[]> {
    const { counters, fence, log, presence, lose } = this.#context
    return new Promise((resolve) => {
      log.flush((cause) => {
        this.#flushing = undefined
        // Before the fence advances: its file may belong to another store by now.
        const gone = presence.check()
        if (cause === null && gone === undefined) {
          fence.advance(counters.transactions)
          resolve(outcomes)
          return
        }
        // A flush that failed may have lost what it was about, and a later one would not say so.
        const broken =
          gone ?? new StoreError('STORE_IO', 'the log could not be flushed; open the store again', { cause })
        this.#failure = broken
        lose(broken)
        resolve(outcomes.map((outcome) => (outcome.ok ? refused(broken) : outcome)))
      })
    })
  }

  /** Answers what was read, when all that it may show is durable. */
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

/**
 * Runs writes in one transaction, which is not flushed yet.
 *
 * A write refuses by throwing a `StoreError` before it has changed anything; its neighbours go on. If a write fails half-way,
 * the transaction is taken back and each write gets one of its own, so that only the one at fault fails. A failing COMMIT
 * fails all of them: the medium is at fault.
 */
function runTransaction(context: LogContext, writes: readonly Write<SqliteTransaction>[]): readonly Outcome[] {
  try {
    return attempt(context, writes)
  } catch (error) {
    const isCulprit = error instanceof WriteFault
    if (isCulprit && writes.length > 1) return writes.flatMap((write) => runTransaction(context, [write]))
    const failure = storeFailure(isCulprit ? error.cause : error, 'the transaction failed')
    return writes.map(() => refused(failure))
  }
}

/** A write that failed in the middle, apart from a transaction that failed around it. */
class WriteFault extends Error {}

function attempt(context: LogContext, writes: readonly Write<SqliteTransaction>[]): readonly Outcome[] {
  const { statements, counters } = context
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
    counters.transactions += 1
    statements.saveCounters.run(counters.transactions, counters.lastPosition, counters.indexedTo)
    statements.commit.run()
    return outcomes
  } catch (error) {
    Object.assign(counters, before)
    takeBack(statements)
    throw error
  }
}

function runOne(write: Write<SqliteTransaction>, transaction: SqliteTransaction): Outcome {
  try {
    return runWrite(write, transaction)
  } catch (cause) {
    throw new WriteFault('a write failed half-way', { cause })
  }
}

function takeBack(statements: Statements): void {
  try {
    statements.rollback.run()
  } catch {
    // SQLite has rolled back by itself, as it does when the disk is full. If not, the next BEGIN fails and says so.
  }
}
