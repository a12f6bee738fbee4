import { siftDown, siftUp } from '@joinery/core/internal'

interface Timer<T = unknown> {
  readonly atMs: number
  readonly order: number
  readonly task: T
}

const isBefore = (a: Timer, b: Timer): boolean => a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order)

/** A binary heap of tasks, ordered by due time. */
export class Timers<T> {
  readonly #heap: Timer<T>[] = []
  #order = 0

  get size(): number {
    return this.#heap.length
  }

  get dueMs(): number {
    return this.#heap[0]?.atMs ?? Infinity
  }

  /** The task that is due first. */
  get next(): T | undefined {
    return this.#heap[0]?.task
  }

  add(atMs: number, task: T): void {
    const heap = this.#heap
    this.#order += 1
    heap.push({ atMs, order: this.#order, task })
    siftUp(heap, isBefore)
  }

  /** Removes and returns the next task that is due. */
  take(nowMs: number): T | undefined {
    const heap = this.#heap
    const first = heap[0]
    if (first === undefined || first.atMs > nowMs) return undefined
    const last = heap.pop()
    if (last !== undefined && heap.length > 0) {
      heap[0] = last
      siftDown(heap, isBefore)
    }
    return first.task
  }
}
