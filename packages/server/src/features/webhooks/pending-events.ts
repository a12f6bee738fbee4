/**
 * Queues events that have been read from the tenant's log but not yet accepted or refused by the receiver. They exist
 * only in memory, so the saved log position never advances past a pending event.
 */
import { type DocumentEvent, oldestMs, withoutCovered } from './events.ts'

export class PendingEvents {
  /** A non-empty queue for each document, in round-robin order. */
  readonly #queues = new Map<string, readonly DocumentEvent[]>()

  get size(): number {
    return [...this.#queues.values()].reduce((sum, queue) => sum + queue.length, 0)
  }

  /** The next event of each document. */
  get heads(): readonly DocumentEvent[] {
    return [...this.#queues.values()].flatMap((queue) => queue.slice(0, 1))
  }

  get oldestMs(): number | undefined {
    return oldestMs(this.heads)
  }

  /** Returns the log position just before the first pending event, or `readPosition` if that is lower. */
  settledUpTo(readPosition: number): number {
    return Math.min(readPosition, ...this.heads.map(({ position }) => position - 1))
  }

  add(event: DocumentEvent): void {
    const queue = this.#queues.get(event.document) ?? []
    this.#queues.set(event.document, [...queue.slice(0, -1), ...withoutCovered([...queue.slice(-1), event])])
  }

  /** Removes an accepted event. Its document moves to the back of the queue, so that it cannot starve the others. */
  remove({ document, position }: DocumentEvent): void {
    const rest = this.take(document).filter((event) => event.position !== position)
    if (rest.length > 0) this.#queues.set(document, rest)
  }

  /** Removes and returns all events of a document. */
  take(document: string): readonly DocumentEvent[] {
    const queue = this.#queues.get(document) ?? []
    this.#queues.delete(document)
    return queue
  }

  clear(): void {
    this.#queues.clear()
  }
}
