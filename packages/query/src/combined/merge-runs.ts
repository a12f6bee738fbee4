/** Merges the sorted lists of several parts into one, in short steps. */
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
  /** The position of the item's run among all runs. */
  readonly index: number
  at: number
  key: Key
  /** The item's combined number. */
  n: number
}

function firstOf<Key>(run: Run<Key>, index: number): Head<Key> | undefined {
  if (run.length === 0) return undefined
  const item = run.order?.[0] ?? 0
  return { index, at: 0, key: run.keyOf(item), n: run.offset + item }
}

/** Reuses the head. V8 sees the first ones survive, and would allocate millions more in its old generation. */
function advance<Key>(head: Head<Key>, run: Run<Key>): Head<Key> | undefined {
  head.at += 1
  if (head.at === run.length) return undefined
  const item = run.order?.[head.at] ?? head.at
  head.key = run.keyOf(item)
  head.n = run.offset + item
  return head
}

/** Returns the combined numbers of all items, in order. A tournament tree needs half the comparisons of a heap. */
export function* mergeRuns<Key>(
  runs: readonly Run<Key>[],
  isBefore: (a: Head<Key>, b: Head<Key>) => boolean,
): Steps<Uint32Array> {
  const merged = new Uint32Array(runs.reduce((sum, { length }) => sum + length, 0))
  // The leaves are in the second half. Node `i` holds the earlier of nodes `2i` and `2i + 1`.
  const tree = [...runs.map(() => undefined), ...runs.map(firstOf)]
  const play = (node: number): void => {
    const a = tree[2 * node]
    const b = tree[2 * node + 1]
    tree[node] = a === undefined || (b !== undefined && isBefore(b, a)) ? b : a
  }
  const take = (): number => {
    const head = tree[1] as Head<Key>
    const { index, n } = head
    const leaf = runs.length + index
    tree[leaf] = advance(head, runs[index] as Run<Key>)
    for (let node = leaf >>> 1; node > 0; node >>>= 1) play(node)
    return n
  }
  for (let node = runs.length - 1; node > 0; node -= 1) play(node)
  for (let i = 0; i < merged.length; i += 1) {
    merged[i] = take()
    if (i % STEP === 0) yield
  }
  return merged
}
