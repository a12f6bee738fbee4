/** Finds the edges to exclude so that a graph has no cycles. */
import { pushTo } from '../lists.ts'

export interface Arrow {
  readonly id: string
  readonly from: string
  readonly to: string
}

/** Returns a node's neighbours, with one entry per edge. */
type Next = (node: string) => Iterable<string>

export interface Neighbours {
  readonly after: Next
  readonly before: Next
}

/** Returns the ids of the edges that would form a cycle with earlier edges. O(edges²). */
export function arrowsInTheWay(arrows: readonly Arrow[]): Set<string> {
  const inTheWay = new Set<string>()
  const after = new Map<string, string[]>()
  const before = new Map<string, string[]>()
  const kept: Neighbours = { after: (node) => after.get(node) ?? [], before: (node) => before.get(node) ?? [] }
  for (const { id, from, to } of arrows) {
    if (isReached(to, from, kept)) inTheWay.add(id)
    else {
      pushTo(after, from, to)
      pushTo(before, to, from)
    }
  }
  return inTheWay
}

/**
 * Whether there is a path from one node to another. Searches from both ends alternately and stops when either side is
 * exhausted, so adding an edge at a new node costs O(1) however large the graph is.
 */
export function isReached(from: string, to: string, { after, before }: Neighbours): boolean {
  if (from === to) return true
  const ahead = new Set([from])
  const behind = new Set([to])
  const forward = explore(ahead, after)
  const backward = explore(behind, before)
  for (;;) {
    const next = forward.next().value
    const former = backward.next().value
    if (next === undefined || former === undefined) return false
    if (behind.has(next) || ahead.has(former)) return true
  }
}

/** Searches breadth-first from the nodes in `seen`, adding to that set. Yields the target of each edge visited. */
function* explore(seen: Set<string>, next: Next): Generator<string, undefined> {
  for (const node of seen) {
    for (const other of next(node)) {
      seen.add(other)
      yield other
    }
  }
}

/** Returns the nodes on cycles or on paths between cycles. O(nodes + edges). */
export function nodesNearCycles(nodes: Iterable<string>, { after, before }: Neighbours): Set<string> {
  const left = new Set(nodes)
  for (const next of [after, before]) dropSources(left, next)
  return left
}

/** Repeatedly removes nodes that have no incoming edges. */
function dropSources(nodes: Set<string>, next: Next): void {
  const arriving = new Map<string, number>()
  for (const node of nodes) for (const other of next(node)) arriving.set(other, (arriving.get(other) ?? 0) + 1)
  const sources = [...nodes].filter((node) => !arriving.has(node))
  for (const node of sources) {
    nodes.delete(node)
    for (const other of next(node)) {
      const left = (arriving.get(other) as number) - 1
      arriving.set(other, left)
      if (left === 0 && nodes.has(other)) sources.push(other)
    }
  }
}
