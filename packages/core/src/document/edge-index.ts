/**
 * Indexes a graph's edges by endpoint and tracks their visibility. The index is derived entirely from the node and edge
 * maps, because an edge id starts with the ids of its endpoints.
 */

import * as $ from '../kernel/members.ts'
import { compareWrites } from '../kernel/registers/writes.ts'
import type { KeyObserver } from '../types/keyed-values.ts'
import type { OrMap } from '../types/or-map.ts'
import { type Arrow, arrowsInTheWay, isReached, type Neighbours, nodesNearCycles } from './cycles.ts'
import { isOthersEdge, revertPin } from './graph-undo.ts'

/** The nodes that an edge connects. */
export interface Ends {
  /** The id of the node at which the edge starts. */
  readonly from: string
  /** The id of the node that the edge points to. */
  readonly to: string
}

const BETWEEN = '/'
/** With more new edges than this, cycles are recomputed for the whole graph instead of checked per edge. */
const SINGLY_MAX = 32

export const isGraphId = (id: string): boolean => id !== '' && !id.includes(BETWEEN)

/** Builds an edge id from its endpoints. The optional suffix `own` distinguishes parallel edges. */
export function edgeId(from: string, to: string, own?: string): string {
  return [from, to, ...(own === undefined ? [] : [own])].join(BETWEEN)
}

/** Parses an edge id. Returns undefined for a malformed id, which another replica may have written. */
export function endsOf(id: string): Ends | undefined {
  const [from, to, ...own] = id.split(BETWEEN)
  return from && to && own.length < 2 ? { from, to } : undefined
}

/** Observes a graph's edge map to keep the edge index up to date. */
interface EdgeObserver extends KeyObserver {
  readonly index: EdgeIndex
}

export class EdgeIndex {
  readonly #nodes: OrMap
  readonly #edges: OrMap
  readonly #acyclic: boolean
  readonly #from = new Map<string, Set<string>>()
  readonly #to = new Map<string, Set<string>>()
  /** Edges added or removed since the last refresh. */
  readonly #changed = new Set<string>()
  /** Nodes added or removed since the last refresh. Tracked only for acyclic graphs. */
  readonly #changedNodes = new Set<string>()
  /** Whether the index must be rebuilt. */
  #isEmpty = true
  /** Edges that are hidden because they would form a cycle. */
  #inTheWay: ReadonlySet<string> = new Set()
  /** Nodes on or between cycles. Changes elsewhere cannot affect which edges are hidden. */
  #nearCycles: ReadonlySet<string> = new Set()
  /** Whether a node in `#nearCycles`, or an edge between two such nodes, has changed. */
  #areCyclesOld = false

  private constructor(nodes: OrMap, edges: OrMap, acyclic: boolean) {
    this.#nodes = nodes
    this.#edges = edges
    this.#acyclic = acyclic
    const cleared = (): void => {
      this.#isEmpty = true
    }
    const observer: EdgeObserver = {
      index: this,
      cleared,
      changed: (id, isAddedOrRemoved) => this.#edgeChanged(id, isAddedOrRemoved),
    }
    edges.observer = observer
    nodes.observer = {
      cleared,
      changed: (id, isAddedOrRemoved) => void (acyclic && isAddedOrRemoved && this.#changedNodes.add(id)),
      keeps: (id) => [...this.touching(id)].some((edge) => isOthersEdge(edges, edge)),
      revert: (inverse) => revertPin(nodes, inverse),
    }
  }

  /** Returns the index for a graph's node and edge maps. All handles of the graph share it. */
  static of(nodes: OrMap, edges: OrMap, acyclic: boolean): EdgeIndex {
    const known = (edges.observer as EdgeObserver | undefined)?.index
    return known && known.#acyclic === acyclic ? known : new EdgeIndex(nodes, edges, acyclic)
  }

  #edgeChanged(id: string, isAddedOrRemoved: boolean): void {
    if (this.#isEmpty) return
    if (isAddedOrRemoved) this.#changed.add(id)
    if (this.#nearCycles.size > 0) this.#areCyclesOld ||= this.#isNearCycles(id)
  }

  /** The edges that begin at a node. */
  from(node: string): string[] {
    this.#refresh()
    return this.#sorted(this.#from.get(node)).filter((id) => this.#isShown(id))
  }

  /** The edges that end at a node. */
  to(node: string): string[] {
    this.#refresh()
    return this.#sorted(this.#to.get(node)).filter((id) => this.#isShown(id))
  }

  /** Returns a node's incoming and outgoing edges, including hidden ones. */
  touching(node: string): Set<string> {
    this.#refresh()
    return new Set([...(this.#from.get(node) ?? []), ...(this.#to.get(node) ?? [])])
  }

  all(): string[] {
    this.#refresh()
    return this.#edges.keys().filter((id) => this.#isShown(id))
  }

  shows(id: string): boolean {
    this.#refresh()
    return this.#edges.has(id) && this.#isShown(id)
  }

  /** Returns the edges that are hidden because they would form a cycle. */
  hidden(): string[] {
    this.#refresh()
    return this.#sorted(this.#inTheWay)
  }

  #sorted(edges: Iterable<string> = []): string[] {
    return this.#edges[$.presences].sorted([...edges])
  }

  /** Whether there is a path from one node to another. */
  leads(from: string, to: string): boolean {
    this.#refresh()
    return isReached(from, to, this.#neighbours(this.#inTheWay))
  }

  /** Returns adjacency functions over the existing nodes, ignoring the edges in `without`. */
  #neighbours(without?: ReadonlySet<string>): Neighbours {
    return {
      after: (node) => this.#ends(this.#from.get(node), 'to', without),
      before: (node) => this.#ends(this.#to.get(node), 'from', without),
    }
  }

  *#ends(edges: Iterable<string> | undefined, end: keyof Ends, without?: ReadonlySet<string>): Iterable<string> {
    for (const id of edges ?? []) {
      const node = (endsOf(id) as Ends)[end]
      if (!without?.has(id) && this.#nodes.has(node)) yield node
    }
  }

  #isNearCycles(id: string): boolean {
    const ends = endsOf(id)
    return ends !== undefined && this.#nearCycles.has(ends.from) && this.#nearCycles.has(ends.to)
  }

  /** Whether both endpoints of an edge exist and the edge is not hidden to break a cycle. */
  #isShown(id: string): boolean {
    return this.#isWhole(id) && !this.#inTheWay.has(id)
  }

  #isWhole(id: string): boolean {
    const ends = endsOf(id)
    return ends !== undefined && this.#nodes.has(ends.from) && this.#nodes.has(ends.to)
  }

  #refresh(): void {
    if (this.#isEmpty) this.#begin()
    else if (this.#changed.size + this.#changedNodes.size === 0 && !this.#areCyclesOld) return
    const fresh = [...this.#changed].filter((id) => this.#place(id))
    this.#changed.clear()
    for (const node of this.#changedNodes) this.#areCyclesOld ||= this.#nearCycles.has(node)
    if (this.#acyclic) this.#findCycles([...fresh, ...this.#ofChangedNodes()])
    this.#areCyclesOld = false
  }

  #begin(): void {
    // Must come first: `keys()` may decode the map, which then reports every key as changed.
    const edges = this.#edges.keys()
    this.#isEmpty = false
    for (const ids of [this.#from, this.#to, this.#changed, this.#changedNodes]) ids.clear()
    for (const id of edges) this.#place(id)
    this.#areCyclesOld = true
  }

  /** Updates the index entries of an edge. Returns whether the edge exists. */
  #place(id: string): boolean {
    const ends = endsOf(id)
    if (!ends) return false
    const isThere = this.#edges.has(id)
    enter(this.#from, ends.from, id, isThere)
    enter(this.#to, ends.to, id, isThere)
    return isThere
  }

  /** Returns the edges of nodes that were added or restored. */
  #ofChangedNodes(): string[] {
    const nodes = [...this.#changedNodes].filter((node) => this.#nodes.has(node))
    const waiting = this.#nodes[$.place].site.open ? [...this.#changedNodes].filter((node) => this.#isRest(node)) : []
    this.#changedNodes.clear()
    for (const node of waiting) this.#changedNodes.add(node)
    return nodes.flatMap((node) => [...(this.#from.get(node) ?? []), ...(this.#to.get(node) ?? [])])
  }

  /** Whether a node lacks a required field. The current change may yet set that field without notifying the map. */
  #isRest(node: string): boolean {
    return this.#nodes.presence(node) !== undefined && !this.#nodes.has(node)
  }

  /** Updates the set of edges that are hidden to break cycles. `fresh` lists the newly visible edges. */
  #findCycles(fresh: readonly string[]): void {
    const isSimple = !this.#areCyclesOld && fresh.length <= SINGLY_MAX
    if (isSimple && !fresh.some((id) => this.#closesCycle(id))) return
    this.#nearCycles = nodesNearCycles(this.#nodes.keys(), this.#neighbours())
    const leaving = [...this.#nearCycles].flatMap((node) => [...(this.#from.get(node) ?? [])])
    // Newer edges take priority, so the oldest edge of a cycle is hidden.
    const near = leaving.filter((id) => this.#isNearCycles(id)).sort((a, b) => this.#compareAge(a, b))
    this.#inTheWay = arrowsInTheWay(near.map((id): Arrow => ({ id, ...(endsOf(id) as Ends) })))
  }

  #closesCycle(id: string): boolean {
    const { from, to } = endsOf(id) as Ends
    return this.#isWhole(id) && isReached(to, from, this.#neighbours())
  }

  /** Sorts the most recently written edge first. Edges from the same change are sorted by id. */
  #compareAge(a: string, b: string): number {
    const writeA = this.#edges.presence(a)
    const writeB = this.#edges.presence(b)
    const order = writeA && writeB ? compareWrites(this.#edges[$.place].site, writeB, writeA) : 0
    return order || (a < b ? -1 : 1)
  }
}

function enter(into: Map<string, Set<string>>, node: string, id: string, isThere: boolean): void {
  const ids = into.get(node)
  if (!isThere) ids?.delete(id)
  else if (!ids) into.set(node, new Set([id]))
  else ids.add(id)
}
