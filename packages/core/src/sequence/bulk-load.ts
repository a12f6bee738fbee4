/**
 * Builds a Fugue tree from all its ids at once. The runs are untrusted and are rejected unless they form a tree. Runs
 * are split into spans wherever an inner id has children and wherever a deletion begins or ends.
 *
 * Cost: O(n log n) in the number of runs, without the tree search that each single insertion needs. The per-run work is
 * in separate functions, because loading runs cold code and one long loop would end before the JIT has compiled it.
 */

import { assert } from './assert.ts'
import { type CompareActors, FugueTree } from './fugue-tree.ts'
import type { RunColumns } from './run-columns.ts'
import { groupsOf } from './run-columns.ts'
import { CHILDREN, LEFT, RIGHT, ROOT, type Spans, WEIGHT } from './spans.ts'

/** Builds a tree from runs grouped by actor, in `compareActors` order. Throws if they do not form a tree. */
export function loadTree(runs: RunColumns, compareActors: CompareActors): FugueTree {
  const tree = new FugueTree(compareActors)
  const groups = groupsOf(runs)
  const parents = findParents(runs, groups)
  const created = createSpans(tree, runs, cuts(runs, parents))
  tree.ids.load(byActor(runs, groups, created))
  for (let run = 0; run < runs.length; run += 1) registerRun(tree, run, runs, parents, created)
  linkInOrder(tree, created.handles.length)
  return tree
}

/** The parent of each run. An id's offset is its index among all ids, in column order. */
interface Parents {
  /** Offset of each parent; -1 for the root. */
  readonly offsets: Float64Array
  /** The index of the run that contains each parent. */
  readonly holders: Int32Array
}

function findParents(runs: RunColumns, groups: readonly number[]): Parents {
  const { length, actors, counters, counts, parentActors, parentCounters, sides } = runs
  const bases = new Float64Array(length + 1)
  let base = 0
  for (let i = 0; i < length; i += 1) {
    base += counts[i] as number
    bases[i + 1] = base
  }
  const groupOf = new Map(groups.map((from, group) => [actors[from], group]))
  const offsets = new Float64Array(length)
  const holders = new Int32Array(length)
  for (let i = 0; i < length; i += 1) {
    const parentActor = parentActors[i] as number
    if (parentActor < 0) {
      assert(sides[i] === RIGHT, 'the root has a left child')
      offsets[i] = -1
      continue
    }
    const group = groupOf.get(parentActor)
    assert(group !== undefined, 'a run has no parent')
    const counter = parentCounters[i] as number
    const holder = lastAtMost(counters, groups[group] as number, (groups[group + 1] as number) - 1, counter)
    const inside = counter - (counters[holder] as number)
    assert(inside >= 0 && inside < (counts[holder] as number), 'a run has no parent')
    offsets[i] = (bases[holder] as number) + inside
    holders[i] = holder
  }
  return { offsets, holders }
}

/** Returns the index of the last number <= `value` in a sorted range, or `from` if there is none. */
function lastAtMost(numbers: ArrayLike<number>, from: number, to: number, value: number): number {
  let low = from
  let high = to
  while (low < high) {
    const middle = (low + high + 1) >>> 1
    if ((numbers[middle] as number) <= value) low = middle
    else high = middle - 1
  }
  return low
}

/** Returns the sorted offsets at which runs must be split to attach children. May contain duplicates. */
function cuts({ length, sides }: RunColumns, { offsets }: Parents): Float64Array {
  const found = new Float64Array(length)
  let count = 0
  for (let i = 0; i < length; i += 1) {
    const offset = offsets[i] as number
    if (offset >= 0) found[count++] = sides[i] === RIGHT ? offset + 1 : offset
  }
  return found.subarray(0, count).sort()
}

interface Created {
  /** The spans in the order of the runs. */
  readonly handles: Int32Array
  /** Offset of the first id of each span. */
  readonly starts: Float64Array
  /** The index of each run's first span, followed by the total number of spans. */
  readonly firsts: Int32Array
}

/** Splits the runs into spans and sets their weights. */
function createSpans({ spans }: FugueTree, runs: RunColumns, cut: Float64Array): Created {
  const { counters, counts, stretches, length } = runs
  const most = length + cut.length + stretches.length
  const handles = new Int32Array(most)
  const starts = new Float64Array(most)
  const firsts = new Int32Array(length + 1)
  spans.reserve(most)
  let created = 0
  let nextCut = 0
  let stretch = 0
  let stretchEnd = stretches[0] ?? Infinity
  let base = 0
  for (let i = 0; i < length; i += 1) {
    const end = base + (counts[i] as number)
    for (let from = base; from < end;) {
      while ((cut[nextCut] as number) <= from) nextCut += 1
      while (from >= stretchEnd) {
        stretch += 1
        stretchEnd += stretches[stretch] ?? Infinity
      }
      const to = Math.min(cut[nextCut] ?? end, end, stretchEnd)
      const row = createSpan(spans, runs, i, (counters[i] as number) + from - base, to - from)
      if (stretch % 2 === 0) spans.cells[row + WEIGHT] = to - from
      handles[created] = row
      starts[created] = from
      created += 1
      from = to
    }
    base = end
    firsts[i + 1] = created
  }
  assert(base >= stretches.reduce((sum, count) => sum + count, 0), 'unknown id')
  return { handles: handles.subarray(0, created), starts, firsts }
}

/** Creates a span for part of a run. Only the first part has the run's placement. */
function createSpan(spans: Spans, runs: RunColumns, run: number, counter: number, count: number): number {
  const actor = runs.actors[run] as number
  if (counter > (runs.counters[run] as number)) return spans.create(actor, counter, count, actor, counter - 1, RIGHT)
  const { parentActors, parentCounters, sides } = runs
  return spans.create(
    actor,
    counter,
    count,
    parentActors[run] as number,
    parentCounters[run] as number,
    sides[run] as number,
  )
}

/** Returns the index of the span within a run that contains an offset. */
function spanAt({ starts, firsts }: Created, run: number, offset: number): number {
  return lastAtMost(starts, firsts[run] as number, (firsts[run + 1] as number) - 1, offset)
}

/** Registers each span of a run with its parent. Runs are sorted, so siblings are registered in order. */
function registerRun(tree: FugueTree, run: number, runs: RunColumns, parents: Parents, created: Created): void {
  const { handles, firsts } = created
  const first = firsts[run] as number
  const behind = firsts[run + 1] as number
  const offset = parents.offsets[run] as number
  const parent = offset < 0 ? ROOT : (handles[spanAt(created, parents.holders[run] as number, offset)] as number)
  tree.register(handles[first] as number, parent, runs.sides[run] as number)
  for (let i = first + 1; i < behind; i += 1) tree.register(handles[i] as number, handles[i - 1] as number, RIGHT)
}

/** Links the spans in traversal order. Throws if some are unreachable, which means that runs form a cycle. */
function linkInOrder(tree: FugueTree, count: number): void {
  const rows = new Int32Array(count)
  let linked = 0
  // A stack entry `row` visits the span's whole subtree; `~row` visits only the span and its right children.
  const stack: number[] = [ROOT]
  for (let top = stack.pop(); top !== undefined; top = stack.pop()) {
    const row = unfold(tree, top, stack)
    if (row !== ROOT) rows[linked++] = row
  }
  assert(linked === count, 'runs form a cycle')
  tree.order.load(rows)
}

/** Performs one traversal step. Returns the next span, or `ROOT` if that span's left children must be visited first. */
function unfold(tree: FugueTree, top: number, stack: number[]): number {
  const { cells } = tree.spans
  const row = top < 0 ? ~top : top
  const side = top >= 0 && cells[row + CHILDREN + LEFT] !== ROOT ? LEFT : RIGHT
  if (side === LEFT) stack.push(~row)
  const reference = cells[row + CHILDREN + side] as number
  if (reference > 0) stack.push(reference)
  else if (reference < 0) for (const child of tree.children(row, side).toReversed()) stack.push(child)
  return side === LEFT ? ROOT : row
}

/** Returns the spans sorted by actor index. */
function byActor({ actors }: RunColumns, groups: readonly number[], { handles, firsts }: Created): Int32Array {
  const sorted = new Int32Array(handles.length)
  const bounds = groups.slice(1).map((to, i) => [groups[i] as number, to] as const)
  let at = 0
  for (const [from, to] of bounds.sort(([a], [b]) => (actors[a] as number) - (actors[b] as number))) {
    const part = handles.subarray(firsts[from], firsts[to])
    sorted.set(part, at)
    at += part.length
  }
  return sorted
}
