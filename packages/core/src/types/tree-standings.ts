/**
 * Determines the parent of each tree node. A node's latest placement wins. If concurrent moves form a cycle, the oldest
 * of them is ignored, and its node falls back to its previous placement. Cycles are disjoint, so the order in which
 * they are broken does not matter, and the result depends only on the placements.
 */
import { dotCounter } from '../causality/dot.ts'
import { compareWrites, type Write } from '../kernel/registers/writes.ts'
import type { Site } from '../kernel/site.ts'
import { ROOT } from './tree-shape.ts'

/** Where a node was created or moved to: its parent, and the id of its position among its siblings (`slot`). */
export interface Placement {
  readonly parent: string
  readonly slot: number
  readonly write: Omit<Write, 'value'>
}

/** The top-level fallback for a node without a usable placement. */
const NOWHERE: Placement = { parent: ROOT, slot: 0, write: { dot: 0, time: 0, by: undefined } }

/** Sorts placements newest first. If one change moves a node several times, the higher position id is newer. */
export function comparePlacements(site: Site, a: Placement, b: Placement): number {
  return compareWrites(site, b.write, a.write) || dotCounter(b.slot) - dotCounter(a.slot)
}

/** Provides the placement history and current parents of nodes. */
export interface Placements {
  /** Returns a node's placements, newest first. Omits placements whose parent does not exist. */
  of(id: string): readonly Placement[]
  /** Returns a node's current parent. Called only for nodes that have not moved. */
  parentOf(id: string): string
}

/**
 * Resolves the effective placement of nodes incrementally. It remembers the members of each broken cycle, so a change
 * recomputes only the affected nodes: a cycle and its resolution depend only on its own members.
 */
export class Standings {
  readonly #site: Site
  /** For each node, how many of its newest placements are skipped to break cycles. */
  readonly #passes = new Map<string, number>()
  /** For each node displaced to break cycles, the members of those cycles. */
  readonly #circles = new Map<string, Set<string>>()
  /** For each cycle member, the nodes that were displaced to break its cycles. */
  readonly #gaveWay = new Map<string, Set<string>>()

  constructor(site: Site) {
    this.#site = site
  }

  /** The nodes that were displaced from their latest placement to break a cycle. */
  get yielding(): Iterable<string> {
    return this.#passes.keys()
  }

  /** Whether any node has been displaced to break a cycle. */
  get hasCircles(): boolean {
    return this.#passes.size > 0
  }

  /** Forgets all broken cycles, so that every node uses its latest placement. */
  clear(): void {
    if (!this.hasCircles) return
    for (const each of [this.#passes, this.#circles, this.#gaveWay]) each.clear()
  }

  /** Returns the effective placements of the changed nodes and of all nodes that they affect. */
  settle(changed: Iterable<string>, placements: Placements): ReadonlyMap<string, Placement> {
    const concerned = this.#doubt(changed)
    const settled = new Set<string>()
    const standing = (id: string): Placement => placements.of(id)[this.#passes.get(id) ?? 0] ?? NOWHERE
    const parentOf = (id: string): string => (concerned.has(id) ? standing(id).parent : placements.parentOf(id))
    const hasNext = (id: string): boolean => (this.#passes.get(id) ?? 0) + 1 < placements.of(id).length
    for (const id of concerned) {
      let way = wayUp(id, parentOf, settled)
      while (way.circle) {
        const gives = givesWay(this.#site, way.circle, standing, hasNext)
        this.#giveWay(gives, way.circle)
        concerned.add(gives)
        way = wayUp(id, parentOf, settled)
      }
      for (const node of way.passed) settled.add(node)
    }
    return new Map(Array.from(concerned, (id) => [id, standing(id)]))
  }

  #giveWay(id: string, circle: readonly string[]): void {
    this.#passes.set(id, (this.#passes.get(id) ?? 0) + 1)
    for (const node of circle) {
      addTo(this.#circles, id, node)
      addTo(this.#gaveWay, node, id)
    }
  }

  /** Discards the cycle resolutions that depend on the changed nodes. Returns all nodes to recompute. */
  #doubt(changed: Iterable<string>): Set<string> {
    const doubtful = new Set(changed)
    for (const id of doubtful) {
      for (const node of this.#circles.get(id) ?? []) this.#gaveWay.get(node)?.delete(id)
      this.#circles.delete(id)
      this.#passes.delete(id)
      for (const other of this.#gaveWay.get(id) ?? []) doubtful.add(other)
      this.#gaveWay.delete(id)
    }
    return doubtful
  }
}

function addTo(sets: Map<string, Set<string>>, key: string, value: string): void {
  const set = sets.get(key)
  if (!set) sets.set(key, new Set([value]))
  else set.add(value)
}

interface Way {
  readonly passed: Iterable<string>
  readonly circle?: readonly string[]
}

/** Follows parent links until it reaches the root or a settled node, or finds a cycle. */
function wayUp(from: string, parentOf: (id: string) => string, settled: ReadonlySet<string>): Way {
  const passed = new Set<string>()
  for (let at = from; at !== ROOT && !settled.has(at); at = parentOf(at)) {
    if (passed.has(at)) {
      const nodes = [...passed]
      return { passed, circle: nodes.slice(nodes.indexOf(at)) }
    }
    passed.add(at)
  }
  return { passed }
}

/** Picks the node that breaks a cycle: the one with the oldest placement, preferring nodes that have a fallback. */
function givesWay(
  site: Site,
  circle: readonly string[],
  standing: (id: string) => Placement,
  hasNext: (id: string) => boolean,
): string {
  const movable = circle.filter(hasNext)
  const [first, ...others] = movable.length > 0 ? movable : circle
  return others.reduce(
    (oldest, id) => (comparePlacements(site, standing(id), standing(oldest)) > 0 ? id : oldest),
    first as string,
  )
}
