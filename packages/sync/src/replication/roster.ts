/**
 * The live members by region. Each region is a ring ordered by hashed node name. Immutable: every membership change
 * creates a new roster, so simulated nodes with the same members can share one.
 */

import { Writer } from '@joinery/core'
import { firstWhere, pushTo } from '@joinery/core/internal'
import { type HashKey, hash64, hashText } from './hash64.ts'
import type { NodeId } from './messages/messages.ts'

export interface Peer {
  /** The node's name, unique within its cluster. */
  readonly node: NodeId
  /** The region in which the node runs. */
  readonly region: string
}

interface Placed extends Peer {
  readonly place: string
}

/** Number of nodes in a region that push changes to any given remote region. Two, to tolerate one failure. */
const GATEWAYS = 2

export class Roster {
  readonly #peers = new Map<NodeId, Placed>()
  readonly #rings = new Map<string, Placed[]>()
  readonly #members: readonly Placed[]
  readonly regions: readonly string[]
  readonly #ranked = new Map<string, readonly NodeId[]>()
  readonly #sharedMarks = new Set<number>()
  readonly #key: HashKey

  /** @param peers all members that are up, the node itself included. */
  constructor(peers: Iterable<Peer>, key: HashKey) {
    this.#key = key
    this.#members = [...peers].map((peer) => ({ ...peer, place: this.#place(peer.node) })).sort(byPlace)
    for (const peer of this.#members) {
      this.#peers.set(peer.node, peer)
      pushTo(this.#rings, peer.region, peer)
    }
    this.regions = [...this.#rings.keys()].sort()
    const marks = new Set<number>()
    for (const { place } of this.#members) {
      const mark = markOf(place)
      if (marks.has(mark)) this.#sharedMarks.add(mark)
      marks.add(mark)
    }
  }

  get size(): number {
    return this.#members.length
  }

  has(node: NodeId): boolean {
    return this.#peers.has(node)
  }

  /**
   * Returns the two-byte id of a node in messages, which may collide in large clusters. Uses the last bytes of the
   * node's hash, because ring neighbours often share the first ones.
   */
  mark(node: NodeId): number {
    return markOf(this.#peers.get(node)?.place ?? this.#place(node))
  }

  /** Returns whether a two-byte node id is unambiguous, meaning that no two members share it. */
  isSure(mark: number): boolean {
    return !this.#sharedMarks.has(mark)
  }

  regionOf(node: NodeId): string | undefined {
    return this.#peers.get(node)?.region
  }

  /** Returns the next node in a region's ring. Following successors reaches every node of the region. */
  successor(node: NodeId, region: string): NodeId | undefined {
    const ring = this.#rings.get(region) ?? []
    const place = this.#peers.get(node)?.place ?? this.#place(node)
    const next = ring[firstWhere(ring.length, (i) => (ring[i] as Placed).place > place)] ?? ring[0]
    return next === undefined || next.node === node ? undefined : next.node
  }

  /** Returns a random member not in `except`, optionally from one region, or undefined after `TRIES` attempts. */
  somebody(random: (bound: number) => number, except: ReadonlySet<NodeId>, region?: string): NodeId | undefined {
    const ring = region === undefined ? this.#members : (this.#rings.get(region) ?? [])
    if (ring.length === 0) return undefined
    const from = random(ring.length)
    for (let i = 0; i < Math.min(ring.length, TRIES); i += 1) {
      const { node } = ring[(from + i) % ring.length] as Placed
      if (!except.has(node)) return node
    }
    return undefined
  }

  /** Returns the nodes of `region` that link to region `towards`. Chosen by hash, so all nodes agree. */
  gateways(region: string, towards: string): readonly NodeId[] {
    return this.ranked(region, towards).slice(0, GATEWAYS)
  }

  /** Returns the members of a region. */
  nodesOf(region: string): NodeId[] {
    return (this.#rings.get(region) ?? []).map(({ node }) => node)
  }

  /** Returns all nodes of `region`, in the order in which they become gateways to region `towards`. */
  ranked(region: string, towards: string): readonly NodeId[] {
    const key = `${region.length}:${region}${towards}`
    const known = this.#ranked.get(key)
    if (known !== undefined) return known
    const ranked = (this.#rings.get(region) ?? []).map(({ node }) => ({
      node,
      place: this.#place(`${towards} ${node}`),
    }))
    const nodes = ranked.sort(byPlace).map(({ node }) => node)
    this.#ranked.set(key, nodes)
    return nodes
  }

  #place(text: string): string {
    const writer = Writer.take()
    writer.string(text)
    const place = hashText(hash64(this.#key, writer.bytes, writer.length))
    writer.release()
    return place
  }
}

/** Number of candidates that `somebody()` tries. Enough to skip all the targets already chosen for a push. */
const TRIES = 16

function markOf(place: string): number {
  return Number.parseInt(place.slice(-4), 16)
}

function byPlace(a: { readonly place: string }, b: { readonly place: string }): number {
  return a.place < b.place ? -1 : 1
}
