/** Serializes queue writes in call order. Changes that arrive during a write are batched into the next one. */
import { type ClientError, queueError } from '../errors.ts'
import type { Queue, QueueChange } from '../queue/port.ts'

export interface Writer {
  /** Writes the changes atomically, and resolves when they are durable. */
  write(changes: readonly QueueChange[]): Promise<void>
  /** Resolves when nothing is being written. */
  idle(): Promise<void>
}

function settled(write: Promise<void>): Promise<void> {
  return write.catch(() => {
    // Ignore the error: callers of the failed write receive it, and later callers get it through `broken`.
  })
}

export function createWriter(queue: Queue): Writer {
  let waiting: QueueChange[] = []
  let next: Promise<void> | undefined
  let current: Promise<void> = Promise.resolve()
  let broken: ClientError | undefined

  const run = async (): Promise<void> => {
    await settled(current)
    const changes = waiting
    waiting = []
    current = next ?? current
    next = undefined
    if (broken) throw broken
    try {
      await queue.write(changes)
    } catch (error) {
      // The stored state is now unknown, so fail all later writes. Earlier writes remain durable.
      broken = queueError(error, 'cannot write the queue')
      throw broken
    }
  }

  return {
    write(changes) {
      for (const change of changes) waiting.push(change)
      next ??= run()
      return next
    },
    async idle() {
      while (next) await settled(next)
      await settled(current)
    },
  }
}
