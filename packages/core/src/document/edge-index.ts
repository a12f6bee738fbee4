/**
 * The edges of a graph by their ends, and which of them show. All of it follows from the maps that hold nodes and edges: the id of an edge begins with its
 * ends.
 */

import * as $ from '../kernel/members.ts'
import { compareWrites } from '../kernel/writes.ts'
import type { KeyObserver } from '../types/keyed-values.ts'
import type { OrMap } from '../types/or-map.ts'
import { type Arrow, arrowsInTheWay, isReached } from './circles.ts'

/** The nodes that an edge connects. */
export interface Ends {
  readonly from: string
  readonly to: string
}

const BETWEEN = '/'
/** After more changes than this at once, all edges are looked at for circles together. */
const SINGLY_MAX = 32

export const isGraphId = (id: string): boolean => id !== '' && !id.includes(BETWEEN)

/** @param own tells apart edges between the same nodes. */
export function edgeId(from: string, to: string, own?: string): string {
  return [from, to, ...(own === undefined ? [] : [own])].join(BETWEEN)
}

/** Undefined for a key that is no id of an edge, which others may have written. */
export function endsOf(id: string): Ends | undefined {
  const [from, to, ...own] = id.split(BETWEEN)
  return from && to && own.length < 2 ? { from, to } : undefined
}

/** Only this file observes the edges of a graph. */
interface EdgeObserver extends KeyObserver {
  readonly index: EdgeIndex
}

export class EdgeIndex {
  readonly #nodes: OrMap
  readonly #edges: OrMap
  readonly #acyclic: boolean
  readonly #from = new Map<string, Set<string>>()
  readonly #to = new Map<string, Set<string>>()
  /** Edges that have come or gone since the index was used. */
  readonly #changed = new Set<string>()
  /** Nodes that have, where that matters. */
  readonly #changedNodes = new Set<string>()
  /** Whether the index has to be made anew. */
  #isEmpty = true
  /** Edges that would close a circle. */
  #inTheWay: ReadonlySet<string> = new Set()
  /** Whether the age of edges may have changed. */
  #isOrderOld = false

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
      changed: (id, isPresence) => this.#edgeChanged(id, isPresence),
    }
    edges[$.observer] = observer
    if (acyclic) {
      nodes[$.observer] = { cleared, changed: (id, isPresence) => void (isPresence && this.#changedNodes.add(id)) }
    }
  }

  /** The index of two maps, which all handles share. */
  static of(nodes: OrMap, edges: OrMap, acyclic: boolean): EdgeIndex {
    const known = (edges[$.observer] as EdgeObserver | undefined)?.index
    return known !== undefined && known.#acyclic === acyclic ? known : new EdgeIndex(nodes, edges, acyclic)
  }

  #edgeChanged(id: string, isPresence: boolean): void {
    if (isPresence) this.#changed.add(id)
    this.#isOrderOld = true
  }

  /** The edges that begin at a node. */
  from(node: string): string[] {
    this.#refresh()
    return [...(this.#from.get(node) ?? [])].filter((id) => this.#isShown(id))
  }

  /** The edges that end at a node. */
  to(node: string): string[] {
    this.#refresh()
    return [...(this.#to.get(node) ?? [])].filter((id) => this.#isShown(id))
  }

  /** The edges that begin or end at a node, shown or not. */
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

  /** Edges that would close a circle. */
  hidden(): string[] {
    this.#refresh()
    return [...this.#inTheWay]
  }

  /** Whether a way leads from one node to another. */
  leads(from: string, to: string): boolean {
    this.#refresh()
    return this.#leads(from, to)
  }

  #leads(from: string, to: string): boolean {
    return isReached(from, to, (node) => this.#next(node))
  }

  *#next(node: string): Iterable<string> {
    for (const id of this.#from.get(node) ?? []) if (this.#isShown(id)) yield (endsOf(id) as Ends).to
  }

  /** Whether both ends of an edge are there, and it closes no circle. */
  #isShown(id: string): boolean {
    return this.#isWhole(id) && !this.#inTheWay.has(id)
  }

  #isWhole(id: string): boolean {
    const ends = endsOf(id)
    return ends !== undefined && this.#nodes.has(ends.from) && this.#nodes.has(ends.to)
  }

  #refresh(): void {
    if (this.#isEmpty) this.#begin()
    else if (this.#changed.size + this.#changedNodes.size === 0 && !this.#isOrderOld) return
    const fresh = [...this.#changed].filter((id) => this.#place(id))
    this.#changed.clear()
    if (this.#acyclic) this.#findCircles([...fresh, ...this.#ofChangedNodes()])
    this.#isOrderOld = false
  }

  #begin(): void {
    this.#isEmpty = false
    for (const ids of [this.#from, this.#to, this.#changed, this.#changedNodes]) ids.clear()
    for (const id of this.#edges.keys()) this.#changed.add(id)
    this.#inTheWay = new Set()
  }

  /** Enters or removes an edge. Answers whether it is there. */
  #place(id: string): boolean {
    const ends = endsOf(id)
    if (ends === undefined) return false
    const isThere = this.#edges.has(id)
    enter(this.#from, ends.from, id, isThere)
    enter(this.#to, ends.to, id, isThere)
    return isThere
  }

  /** The edges of nodes that have come back. */
  #ofChangedNodes(): string[] {
    const nodes = [...this.#changedNodes].filter((node) => this.#nodes.has(node))
    const waiting = this.#nodes[$.place].site.open ? [...this.#changedNodes].filter((node) => this.#isRest(node)) : []
    this.#changedNodes.clear()
    for (const node of waiting) this.#changedNodes.add(node)
    return nodes.flatMap((node) => [...(this.#from.get(node) ?? []), ...(this.#to.get(node) ?? [])])
  }

  /** Whether a node lacks a required value. The change in progress may still write that, of which the map does not hear again. */
  #isRest(node: string): boolean {
    return this.#nodes[$.presence](node) !== undefined && !this.#nodes.has(node)
  }

  /** @param fresh edges that did not show before. Only with them, or where there were circles before, is there anything to do. */
  #findCircles(fresh: readonly string[]): void {
    const isSimple = this.#inTheWay.size === 0 && fresh.length <= SINGLY_MAX
    if (isSimple && !fresh.some((id) => this.#closesCircle(id))) return
    const whole = this.#edges.keys().filter((id) => this.#isWhole(id))
    const arrows = whole.map((id): Arrow => ({ id, ...(endsOf(id) as Ends) }))
    this.#inTheWay = arrowsInTheWay(arrows, (a, b) => this.#compareAge(a.id, b.id))
  }

  #closesCircle(id: string): boolean {
    const { from, to } = endsOf(id) as Ends
    return this.#isWhole(id) && this.#leads(to, from)
  }

  /** The edge that was drawn or changed last is the first. Edges of one change are sorted by their ids. */
  #compareAge(a: string, b: string): number {
    const [writeA, writeB] = [this.#edges[$.presence](a), this.#edges[$.presence](b)]
    const order = writeA && writeB ? compareWrites(this.#edges[$.place].site, writeB, writeA) : 0
    return order || (a < b ? -1 : 1)
  }
}

function enter(into: Map<string, Set<string>>, node: string, id: string, isThere: boolean): void {
  const ids = into.get(node)
  if (!isThere) ids?.delete(id)
  else if (ids === undefined) into.set(node, new Set([id]))
  else ids.add(id)
}
