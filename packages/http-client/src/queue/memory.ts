/** An in-memory queue, for tests and for applications that can afford to lose unsent requests on exit. */
import { refuse } from '../errors.ts'
import type { Queue } from './port.ts'

/** The backing storage of a memory queue. Pass it to a new queue to resume where the previous one stopped. */
export interface MemoryQueueMedium {
  /** The queue's stored records, by key. */
  readonly records: Map<string, string>
  /** Whether a queue is currently using this storage. */
  open: boolean
}

/** Creates empty backing storage for `memoryQueue`. */
export function memoryQueueMedium(): MemoryQueueMedium {
  return { records: new Map(), open: false }
}

/** Creates an in-memory queue. Throws `CLIENT_QUEUE_LOCKED` if another queue is using `medium`. */
export function memoryQueue(medium: MemoryQueueMedium = memoryQueueMedium()): Queue {
  if (medium.open) refuse('CLIENT_QUEUE_LOCKED', 'another client has this queue open')
  medium.open = true
  let closed = false
  const requireOpen = (): void => {
    if (closed) refuse('CLIENT_QUEUE_IO', 'the queue was closed')
  }
  return {
    async read() {
      requireOpen()
      return new Map(medium.records)
    },
    async write(changes) {
      requireOpen()
      for (const [key, value] of changes) {
        if (value === undefined) medium.records.delete(key)
        else medium.records.set(key, value)
      }
    },
    async close() {
      // Release the storage only on the first close, because another queue may have opened it since.
      if (!closed) medium.open = false
      closed = true
    },
  }
}
