import { StoreError } from '@joinery/sync/internal/store'
import type { QueueLimits } from './limits.ts'
import type { Outcome } from './outcome.ts'

export interface WriteQueueOptions<W> {
  /** Runs writes in order in one transaction, and returns once it is durable. Must not throw or reject. */
  readonly flush: (writes: readonly W[]) => readonly Outcome[] | Promise<readonly Outcome[]>
  /** Calls `run` in a later event loop turn, after the current turn's I/O has been handled. */
  readonly schedule: (run: () => void) => void
  /** Calls `run` after `ms` milliseconds. */
  readonly after: (ms: number, run: () => void) => void
  readonly limits: Omit<QueueLimits, 'purgeReceiptsMax'>
}

/**
 * Group commit. Writes wait for the end of the event loop turn or of the current flush, then share one transaction and
 * one disk flush. Only one flush runs at a time.
 *
 * A flush costs the same for one write as for many, so flushes are spaced out while concurrent writes arrive. A single
 * writer that awaits each write is not delayed, because no other write would share its flush.
 */
export interface WriteQueue<W> {
  /** Queues a write and resolves with its result once durable. Rejects with `STORE_BUSY` if the queue is full. */
  submit<T>(bytes: number, write: W): Promise<T>
  /** Resolves when all submitted writes have settled. */
  drained(): Promise<void>
}

interface Waiting<W> {
  readonly bytes: number
  readonly write: W
  readonly settle: (outcome: Outcome) => void
}

/** The number of flushes to which `gatherMsMax` continues to apply after concurrent writes have stopped. */
const FLUSHES_APART = 4

export function writeQueue<W>({ flush, schedule, after, limits }: WriteQueueOptions<W>): WriteQueue<W> {
  let waiting: Waiting<W>[] = []
  let waitingBytes = 0
  /** Whether a flush is running or scheduled. */
  let busy = false
  /** Whether the queue is waiting for `gatherMsMax` to elapse since a flush started. */
  let resting = false
  let apart = 0
  let onDrained: (() => void)[] = []

  /** Dequeues as many writes as fit in one transaction, and at least one. */
  function takeBatch(): Waiting<W>[] {
    let bytes = 0
    let count = 0
    while (count < waiting.length && count < limits.flushWritesMax) {
      bytes += waiting[count]!.bytes
      if (count > 0 && bytes > limits.flushBytesMax) break
      count += 1
    }
    const batch = waiting.slice(0, count)
    waiting = waiting.slice(count)
    for (const { bytes: taken } of batch) waitingBytes -= taken
    return batch
  }

  function run(): void {
    const batch = takeBatch()
    if (apart > 0 && limits.gatherMsMax > 0 && !resting) rest()
    const outcomes = flush(batch.map(({ write }) => write))
    // Settle a synchronous flush immediately. Awaiting a promise would delay each write by a tick.
    if (outcomes instanceof Promise) void outcomes.then((answers) => finish(batch, answers))
    else finish(batch, outcomes)
  }

  function rest(): void {
    resting = true
    after(limits.gatherMsMax, () => {
      resting = false
      if (!busy && waiting.length > 0) begin()
    })
  }

  function begin(): void {
    busy = true
    schedule(run)
  }

  function finish(batch: readonly Waiting<W>[], outcomes: readonly Outcome[]): void {
    apart = batch.length > 1 || waiting.length > 0 ? FLUSHES_APART : apart - 1
    for (const [i, { settle }] of batch.entries()) settle(outcomes[i]!)
    busy = false
    if (waiting.length > 0) beginIfDue()
    else tellDrained()
  }

  /** Schedules a flush if `gatherMsMax` has elapsed or a full batch is queued. */
  function beginIfDue(): void {
    if (!resting || waiting.length >= limits.flushWritesMax || waitingBytes >= limits.flushBytesMax) begin()
  }

  function tellDrained(): void {
    for (const resolve of onDrained) resolve()
    onDrained = []
  }

  return {
    submit<T>(bytes: number, write: W): Promise<T> {
      const full = waiting.length >= limits.queueWritesMax || waitingBytes + bytes > limits.queueBytesMax
      if (full && waiting.length > 0) return Promise.reject(new StoreError('STORE_BUSY', 'too many pending writes'))
      return new Promise((resolve, reject) => {
        const settle = (outcome: Outcome) => (outcome.ok ? resolve(outcome.value as T) : reject(outcome.error))
        waiting.push({ bytes, write, settle })
        waitingBytes += bytes
        if (!busy) beginIfDue()
      })
    },
    drained() {
      if (!busy && waiting.length === 0) return Promise.resolve()
      return new Promise((resolve) => onDrained.push(resolve))
    },
  }
}
