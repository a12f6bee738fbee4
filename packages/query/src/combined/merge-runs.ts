/** Merges the sorted lists of several parts into one, in short steps. */
import { siftDown, siftUp } from '@joinery/core/internal'
import type { Numbers } from '../packed/sections.ts'

/** Work that can be paused at each `yield`. */
export type Steps<Result> = Generator<void, Result>

/** Items per step, which then takes about a millisecond. */
export const STEP = 1_024

/** The sorted items of one part. */
export interface Run<Key> {
  readonly offset: number
  readonly length: number
  /** Omitted if the items are sorted by their numbers. */
  readonly order?: Numbers
  readonly keyOf: (item: number) => Key
}

interface Head<Key> {
  readonly run: Run<Key>
  readonly at: number
  readonly key: Key
  /** The item's combined number. */
  readonly n: number
}

function headOf<Key>(run: Run<Key>, at: number): Head<Key> {
  const item = run.order?.[at] ?? at
  return { run, at, key: run.keyOf(item), n: run.offset + item }
}

/** Returns the combined numbers of all items, in order. */
export function* mergeRuns<Key>(
  runs: readonly Run<Key>[],
  isBefore: (a: Head<Key>, b: Head<Key>) => boolean,
): Steps<Uint32Array> {
  const merged = new Uint32Array(runs.reduce((sum, { length }) => sum + length, 0))
  const heap: Head<Key>[] = []
  for (const run of runs.filter(({ length }) => length > 0)) {
    heap.push(headOf(run, 0))
    siftUp(heap, isBefore)
  }
  for (let i = 0; i < merged.length; i += 1) {
    const { run, at, n } = heap[0] as Head<Key>
    merged[i] = n
    heap[0] = at + 1 < run.length ? headOf(run, at + 1) : (heap.pop() as Head<Key>)
    siftDown(heap, isBefore)
    if (i % STEP === 0) yield
  }
  return merged
}
