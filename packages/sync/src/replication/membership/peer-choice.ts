/** Chooses peers for pushes and comparisons: mostly in the node's own region, with a few cross-region links. */
import type { Context } from '../context.ts'
import type { NodeId } from '../messages/messages.ts'
import type { Roster } from '../roster.ts'

/** One in this many comparisons is with another region (one in two for a gateway). */
const ACROSS_EVERY = 5

export class PeerChoice {
  readonly #context: Context
  readonly #roster: () => Roster

  constructor(context: Context, roster: () => Roster) {
    this.#context = context
    this.#roster = roster
  }

  /**
   * Returns the push targets: the successor in the region's ring, which guarantees that every node is reached, and
   * random peers of the region, which speed up the spread.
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
      choose(roster.somebody(random, chosen, region))
    }
    // A node that is alone in its region pushes to another region.
    if (targets.length === 0) choose(roster.somebody(random, chosen))
    return targets
  }

  /** Returns one peer in each region for which this node is a gateway. */
  across(): NodeId[] {
    const roster = this.#roster()
    const { node, region, random } = this.#context.options
    const targets: NodeId[] = []
    for (const other of roster.regions) {
      if (other === region || !roster.gateways(region, other).includes(node)) continue
      const [first, second] = roster.gateways(other, region)
      const peer = random(2) === 0 ? first : (second ?? first)
      if (peer !== undefined) targets.push(peer)
    }
    return targets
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
    const [other] = roster.regions.length < 2 ? [] : this.#across(roster)
    const own = roster.somebody(random, except, region)
    return (
      (other === undefined ? own : roster.somebody(random, except, other)) ?? own ?? roster.somebody(random, except)
    )
  }

  /** Occasionally returns one random other region, and otherwise an empty array. */
  #across(roster: Roster): string[] {
    const { node, region, random } = this.#context.options
    const others = roster.regions.filter((other) => other !== region)
    const other = others[random(others.length)] as string
    const every = roster.gateways(region, other).includes(node) ? 2 : ACROSS_EVERY
    return random(every) === 0 ? [other] : []
  }
}
