/** Tells which nodes are to blame for what a result lacks, and puts that into words. */
import type { Scheduler } from '@joinery/sync'
import type { Holdings } from '@joinery/sync/placement'
import { lossesOf } from '../roster/roster-host.ts'
import type { JoineryNode } from '../types.ts'
import type { Incomplete } from './types.ts'

const ROSTER_LAG_MS = 10_000

/** @param responding the nodes that are connected and believed to respond. */
export function silenceOf(
  holdings: Holdings,
  unanswered: readonly string[],
  responding: readonly string[],
): Incomplete {
  const documents = new Set(unanswered)
  const owners = [...new Set([...documents].flatMap((document) => holdings.ownersOf(document) ?? []))]
  const isSilent = (node: string): boolean => !responding.includes(node)
  // An owner that responds without the document is waiting for it, and any other node may be its source.
  const declared = holdings.placement.nodes.flatMap(({ node, isRetired }) => (isRetired ? [] : node))
  const suspects = (owners.length > 0 && owners.every(isSilent) ? owners : declared).filter(isSilent)
  return { shards: documents.size, nodes: (suspects.length > 0 ? suspects : owners).sort() }
}

/** A lost shard looks like an empty one, and may have moved since. So a loss counts against every list. */
export class Losses {
  readonly #node: JoineryNode
  readonly #clock: Pick<Scheduler, 'nowMs'>
  /** What owners have said in their responses, which can overtake the roster. */
  readonly #reported = new Map<string, { readonly shards: number; readonly untilMs: number }>()

  constructor(node: JoineryNode, clock: Pick<Scheduler, 'nowMs'>) {
    this.#node = node
    this.#clock = clock
  }

  heard(node: string, shards: number | undefined): void {
    if (shards === undefined) this.#reported.delete(node)
    else this.#reported.set(node, { shards, untilMs: this.#clock.nowMs() + ROSTER_LAG_MS })
  }

  describe(): Incomplete | undefined {
    const losses = lossesOf(this.#node)
    for (const [node, { shards, untilMs }] of this.#reported)
      if (this.#clock.nowMs() < untilMs) losses.set(node, shards)
    if (losses.size === 0) return undefined
    return { shards: Math.max(...losses.values()), nodes: [...losses.keys()].sort(), isLost: true }
  }
}

export function describeGap({ shards, nodes, isLost }: Incomplete): string {
  const some = shards === 1 ? 'a shard' : `${shards} shards`
  if (isLost) return `the only copy of ${some} was lost with the former store of ${nodes.join(', ')}`
  return `no node has answered for ${some}; ${nodes.join(', ') || 'an unreachable node'} may have the data`
}
