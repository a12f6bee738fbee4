/**
 * Assigns shards of known weights, so that the nodes of a region store equal shares and a few of them have everything.
 * The nodes are divided into one group for each copy. Within a group, this is rendezvous hashing with bounded loads.
 */
import { pushTo } from '@joinery/core/internal'
import type { NodeId } from '../messages/messages.ts'
import type { Peer } from '../roster.ts'
import { best, type Candidate, candidateOf, seedOf } from './owners.ts'

export interface WeightedShard {
  readonly name: string
  readonly weight: number
  /** The owners by rendezvous hashing. Only their regions are kept. */
  readonly owners: readonly NodeId[]
}

/** One copy of a shard, which needs a node. */
interface Copy {
  readonly seed: number
  readonly weight: number
  /** The number of earlier copies of the shard in the same region. */
  readonly turn: number
  /** The number of copies of the shard in the same region. Shards with more have less choice, and are placed first. */
  readonly count: number
  /** Each turn starts at another shard, so that full groups do not all leave the same shards to the others. */
  readonly position: number
  /** The owners of the shard that have been chosen so far. */
  readonly owners: NodeId[]
}

interface Bin extends Candidate {
  load: number
}

/** Returns the owners of each shard. Expects the nodes sorted by name. */
export function balance(shards: readonly WeightedShard[], nodes: readonly Peer[]): NodeId[][] {
  const regionOf = new Map(nodes.map(({ node, region }) => [node, region]))
  const copies = new Map<string | undefined, Copy[]>()
  const chosen = shards.map(({ name, weight, owners: former }, number) => {
    const owners: NodeId[] = []
    const regions = former.map((node) => regionOf.get(node))
    for (const [i, region] of regions.entries()) {
      const turn = regions.slice(0, i).filter((each) => each === region).length
      const count = regions.filter((each) => each === region).length
      const position = (number + Math.floor((turn * shards.length) / former.length)) % shards.length
      pushTo(copies, region, { seed: seedOf(name), weight, turn, count, position, owners })
    }
    return owners
  })
  for (const [region, all] of copies) {
    const bins = nodes.filter((node) => node.region === region).map(({ node }) => ({ ...candidateOf(node), load: 0 }))
    fill(bins, all)
  }
  return chosen
}

function fill(bins: readonly Bin[], copies: readonly Copy[]): void {
  const capacity = Math.ceil(weightOf(copies) / bins.length)
  const groups = groupsOf(bins, copies)
  const place = (copy: Copy, among: readonly Bin[], loadMax: number): boolean => {
    const free = among.filter(({ node, load }) => load + copy.weight <= loadMax && !copy.owners.includes(node))
    const [winner] = best(free, copy.seed, 1)
    const bin = free.find(({ node }) => node === winner?.node)
    if (bin === undefined) return false
    bin.load += copy.weight
    copy.owners.push(bin.node)
    return true
  }
  let left = copies.toSorted((a, b) => b.count - a.count || a.position - b.position)
  left = left.filter((copy) => !place(copy, groups.get(copy.turn) ?? [], capacity))
  for (let loadMax = capacity; left.length > 0; loadMax += 1) left = left.filter((copy) => !place(copy, bins, loadMax))
}

/** Returns the nodes for each turn, in proportion to its weight. A new node moves at most one node of each group. */
function groupsOf(bins: readonly Bin[], copies: readonly Copy[]): Map<number, Bin[]> {
  const total = weightOf(copies)
  const upTo = (last: number): number => weightOf(copies.filter(({ turn }) => turn <= last))
  const groups = new Map<number, Bin[]>()
  let turn = 0
  for (const [i, bin] of bins.toSorted((a, b) => (a.seed >>> 0) - (b.seed >>> 0)).entries()) {
    while (2 * bins.length * upTo(turn) < (2 * i + 1) * total) turn += 1
    pushTo(groups, turn, bin)
  }
  return groups
}

function weightOf(copies: readonly Copy[]): number {
  return copies.reduce((sum, { weight }) => sum + weight, 0)
}
