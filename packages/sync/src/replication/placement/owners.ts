/** Rendezvous hashing, in which no region gets a further copy before all others have as many. */
import { Writer } from '@joinery/core'
import { pushTo } from '@joinery/core/internal'
import { type Hash64, hash64, hashKey } from '../hash64.ts'
import type { NodeId } from '../messages/messages.ts'
import type { Peer } from '../roster.ts'

/** A fixed key, because a new cluster secret must not move any data. */
const PLACING = hashKey(new Uint8Array(16))

export interface Candidate {
  readonly node: NodeId
  readonly seed: number
}

interface Ranked {
  readonly node: NodeId
  readonly weight: number
}

/** Returns a function from the name of a shard to its owners. Expects the nodes sorted by name. */
export function ownerChoice(nodes: readonly Peer[], copies: number): (shard: string) => NodeId[] {
  const regions = new Map<string, Candidate[]>()
  for (const { node, region } of nodes) pushTo(regions, region, candidateOf(node))
  const count = Math.min(copies, nodes.length)
  return (shard) => {
    const seed = seedOf(shard)
    const rankings = Array.from(regions.values(), (candidates) => best(candidates, seed, count))
    const owners: Ranked[] = []
    for (let turn = 0; owners.length < count; turn += 1) {
      owners.push(...rankings.flatMap((ranking) => ranking[turn] ?? []).sort(byRank))
    }
    return owners.slice(0, count).map(({ node }) => node)
  }
}

export function candidateOf(node: NodeId): Candidate {
  return { node, seed: seedOf(node) }
}

export function seedOf(name: string): number {
  return hashName(name).low | 0
}

/** Returns the `count` heaviest candidates in order, without sorting the others. */
export function best(candidates: readonly Candidate[], shard: number, count: number): Ranked[] {
  const ranking: Ranked[] = []
  let least = -1
  for (const { node, seed } of candidates) {
    const weight = mix(shard ^ seed)
    if (weight <= least) continue
    let at = Math.min(ranking.length, count - 1)
    for (; at > 0 && (ranking[at - 1] as Ranked).weight < weight; at -= 1) ranking[at] = ranking[at - 1] as Ranked
    ranking[at] = { node, weight }
    least = ranking[count - 1]?.weight ?? -1
  }
  return ranking
}

function byRank(a: Ranked, b: Ranked): number {
  return b.weight - a.weight || (a.node < b.node ? -1 : 1)
}

/** The finalizer of MurmurHash3. It runs for each pair of shard and node, where hashing both names is too slow. */
function mix(word: number): number {
  const once = Math.imul(word ^ (word >>> 16), 0x85ebca6b)
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35)
  return (twice ^ (twice >>> 16)) >>> 0
}

export function hashName(text: string): Hash64 {
  const writer = Writer.take()
  writer.string(text)
  const hash = hash64(PLACING, writer.bytes, writer.length)
  writer.release()
  return hash
}
