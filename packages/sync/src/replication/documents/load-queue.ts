/**
 * Queues reads of replicas from the store. Only a few run at once, because each replica uses memory until it can be
 * evicted, and a node may have far more documents than fit in memory.
 */
import type { DocumentReplica } from './replica.ts'

const READING_MAX = 16

export class LoadQueue {
  readonly #read: (replica: DocumentReplica) => void
  readonly #reading = new Set<DocumentReplica>()
  /** Replicas that a task is waiting for. Read first. */
  readonly #awaited = new Set<DocumentReplica>()
  /** Replicas that are loaded solely to compute their entry in the digest. */
  readonly #unknown = new Set<DocumentReplica>()

  constructor(read: (replica: DocumentReplica) => void) {
    this.#read = read
  }

  /** Queues a high-priority read of a replica that a task is waiting for. */
  ask(replica: DocumentReplica): void {
    replica.loading = true
    this.#unknown.delete(replica)
    if (!this.#reading.has(replica)) this.#awaited.add(replica)
    this.#next()
  }

  /** Queues a low-priority read. */
  askLater(replica: DocumentReplica): void {
    replica.loading = true
    this.#unknown.add(replica)
    this.#next()
  }

  /** Removes a replica that was read or is no longer needed, and starts the next read. */
  end(replica: DocumentReplica): void {
    replica.loading = false
    for (const replicas of [this.#reading, this.#awaited, this.#unknown]) replicas.delete(replica)
    this.#next()
  }

  #next(): void {
    for (const replicas of [this.#awaited, this.#unknown]) {
      for (const replica of replicas) {
        if (this.#reading.size >= READING_MAX) return
        replicas.delete(replica)
        this.#reading.add(replica)
        this.#read(replica)
      }
    }
  }
}
