/**
 * The storage interface of the offline queue: a small, ordered, durable string map with atomic writes. Only the outbox
 * interprets the records, which keeps adapters short.
 */

/** Sets a record, or removes it if the value is undefined. */
export type QueueChange = readonly [key: string, value: string | undefined]

/**
 * An adapter must guarantee the following:
 *
 * - `write` is atomic, even across a crash, and durable once it resolves. The client never overlaps calls to it.
 * - `read` returns everything written, including by earlier processes.
 * - Opening a queue that another client has open throws `CLIENT_QUEUE_LOCKED`. A dead process does not keep the lock.
 * - It throws only `ClientError` with a `CLIENT_QUEUE_*` code. After a failed `write`, it fails until reopened.
 */
export interface Queue {
  /** Reads all stored records, by key. */
  read(): Promise<ReadonlyMap<string, string>>
  /** Applies the changes atomically, and resolves once they are durable. */
  write(changes: readonly QueueChange[]): Promise<void>
  /** Releases the queue, so that another client can open it. */
  close(): Promise<void>
}
