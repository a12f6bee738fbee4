/** Chooses peers for pushes and comparisons: mostly in the node's own region, with a few cross-region links. */
import type { Context } from '../context.ts'
import type { IncarnationKey, NodeId } from '../messages/messages.ts'
import type { Roster } from '../roster.ts'
import { inSeries, isClearlyWorse } from './link-cost.ts'
import { Links } from './links.ts'
import { type Route, routeTo } from './route.ts'

/** One in this many comparisons is with another region (one in two for a gateway). */
const ACROSS_EVERY = 5

export class PeerChoice {
  readonly #context: Context
  readonly #roster: () => Roster
  readonly #links: Links
  #cache: { readonly roster: Roster; readonly version: number; readonly routes: Map<string, Route> } | undefined

  /** @param links may include nodes outside the roster, which are never chosen. */
  constructor(context: Context, roster: () => Roster, links: Links = new Links(0)) {
    this.#links = links
    this.#context = context
    this.#roster = roster
  }

  /**
   * Returns the push targets: the successor in the region's ring, which guarantees that every node is reached, and
   * random peers of the region, which speed up the spread and favour good links.
   */
  targets(except: ReadonlySet<NodeId>): NodeId[] {
    const roster = this.#roster()
    const { node, region, random } = this.#context.options
    const chosen = new Set<NodeId>([...except, node])
    const targets: NodeId[] = []
    const choose = (peer: NodeId | undefined): void => {
      if (peer === undefined || chosen.has(peer)) return
      chosen.add(peer)
      targets.push(peer)
    }
    choose(roster.successor(node, region))
    for (let i = targets.length; i < this.#context.limits.fanout; i += 1) {
      choose(this.#draw(chosen, region))
    }
    // A node that is alone in its region pushes to another region.
    if (targets.length === 0) choose(roster.somebody(random, chosen))
    return targets
  }

  /** Returns one peer in each region for which this node is a gateway. */
  across(): NodeId[] {
    const { node, region } = this.#context.options
    return this.#otherRegions().flatMap((other) => {
      const { gateways } = this.#route(other)
      const involved = new Set([...gateways.slice(1), ...this.#roster().gateways(region, other).slice(1)])
      // A replaced gateway and its substitute each need to notice soon when the other's links change.
      if (involved.has(node)) for (const each of involved) this.#links.watch(each)
      return gateways.includes(node) ? this.#entry(other) : []
    })
  }

  /** Returns one peer in each region that a sender in a third region reaches clearly better through this node. */
  detours(senders: readonly NodeId[]): NodeId[] {
    const links = this.#links
    const foreign = [...new Set(senders)].filter((node) => this.isForeign(node))
    for (const node of foreign) links.watch(node)
    return this.#otherRegions().flatMap((other) => {
      const gains = (node: NodeId): boolean =>
        isClearlyWorse(links.costFrom(node, other), inSeries(links.costTo(node), this.#route(other).direct))
      return foreign.some(gains) ? this.#entry(other) : []
    })
  }

  /**
   * Returns whether other nodes may skip a target that this node has pushed to. They may not if the link is poor, or
   * if this node is a substitute gateway, whose failure must not silence the permanent one.
   */
  countsAsTold(target: NodeId): boolean {
    const { node, region } = this.#context.options
    const other = this.#roster().regionOf(target) ?? region
    const isSubstitute = this.#route(other).gateways[1] === node && this.#roster().gateways(region, other)[1] !== node
    return !isSubstitute && !this.#isPoor(target)
  }

  /** Returns whether the link to a member is clearly worse than the best known path to its region. */
  #isPoor(node: NodeId): boolean {
    const region = this.#roster().regionOf(node)
    return region !== undefined && isClearlyWorse(this.#links.costTo(node), this.#route(region).best)
  }

  /** Picks a random member, and picks once more if its link is poor. So every member keeps a chance. */
  #draw(except: ReadonlySet<NodeId>, region: string): NodeId | undefined {
    const pick = (): NodeId | undefined => this.#roster().somebody(this.#context.options.random, except, region)
    const first = pick()
    return first !== undefined && this.#isPoor(first) ? pick() : first
  }

  #entry(region: string): NodeId[] {
    const [first, second] = this.#route(region).entries
    const peer = this.#context.options.random(2) === 0 ? first : (second ?? first)
    if (peer === undefined) return []
    this.#links.watch(peer)
    return [peer]
  }

  #route(region: string): Route {
    const roster = this.#roster()
    const { version } = this.#links
    if (this.#cache?.roster !== roster || this.#cache.version !== version) {
      this.#cache = { roster, version, routes: new Map() }
    }
    const route = this.#cache.routes.get(region) ?? routeTo(region, this.#context.options, roster, this.#links)
    this.#cache.routes.set(region, route)
    return route
  }

  #otherRegions(): string[] {
    return this.#roster().regions.filter((other) => other !== this.#context.options.region)
  }

  /** Up to `count` random members. */
  several(count: number, except: ReadonlySet<NodeId>): NodeId[] {
    const { node, random } = this.#context.options
    const chosen = new Set<NodeId>([...except, node])
    const peers: NodeId[] = []
    for (let i = 0; i < count; i += 1) {
      const peer = this.#roster().somebody(random, chosen)
      if (peer === undefined) break
      chosen.add(peer)
      peers.push(peer)
    }
    return peers
  }

  /** Returns true with probability `count` / members, so that about `count` nodes act without coordination. */
  isAmong(count: number): boolean {
    return this.#context.options.random(this.#roster().size) < count
  }

  /** Estimates the number of hops that a change needs to reach every node, allowing for detours. */
  diameter(): number {
    return 2 * Math.ceil(Math.log2(this.#roster().size + 1))
  }

  /** Picks a member that stores a document. */
  partnerFor(key: IncarnationKey): NodeId | undefined {
    const peers = this.#context.distribution.peersOf(key)
    return peers === undefined ? this.partner() : peers[this.#context.options.random(Math.max(1, peers.length))]
  }

  mark(node: NodeId): number {
    return this.#roster().mark(node)
  }

  isSure(mark: number): boolean {
    return this.#roster().isSure(mark)
  }

  isForeign(node: NodeId): boolean {
    return this.#roster().regionOf(node) !== this.#context.options.region
  }

  /** Picks a random member for the next anti-entropy comparison. */
  partner(): NodeId | undefined {
    const roster = this.#roster()
    const { node, region, random } = this.#context.options
    const except = new Set([node])
    const [other] = roster.regions.length < 2 ? [] : this.#across()
    const own = this.#draw(except, region)
    return (other === undefined ? own : this.#draw(except, other)) ?? own ?? roster.somebody(random, except)
  }

  /** Occasionally returns one random other region, and otherwise an empty array. */
  #across(): string[] {
    const { node, random } = this.#context.options
    const others = this.#otherRegions()
    const other = others[random(others.length)] as string
    const every = this.#route(other).gateways.includes(node) ? 2 : ACROSS_EVERY
    return random(every) === 0 ? [other] : []
  }
}
