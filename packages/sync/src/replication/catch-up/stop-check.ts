/** Finds out whether other nodes could answer for all that this one stores, so that it may be stopped. */
import { pushTo } from '@joinery/core/internal'
import { ZERO } from '../hash64.ts'
import type { NodeId } from '../messages/messages.ts'
import type { Shard } from '../placement/layout.ts'
import type { StopCheck } from '../placement/ports.ts'
import type { Site } from '../placement/site.ts'
import { gather } from '../placement/tasks.ts'
import { survey } from './wire.ts'

/** @param peersOf returns the other nodes to ask for a shard. */
export function checkStop(
  site: Site,
  peersOf: (shard: Shard) => readonly NodeId[],
  then: (check: StopCheck) => void,
): void {
  const { shards, version } = site.layout
  const owned = shards.filter((shard) => site.isBlind || site.owns(shard))
  const shared = new Map<NodeId, Shard[]>()
  for (const shard of owned) for (const node of peersOf(shard)) pushTo(shared, node, shard)
  const ask = ([node, some]: [NodeId, Shard[]], done: (current: Shard[]) => void): void => {
    const samples = some.map(({ index }) => ({ shard: index, root: ZERO, cells: [] }))
    site.caller.call(node, survey, { version, samples }, (findings) =>
      done(some.filter((_, i) => findings?.[i]?.isCurrent)),
    )
  }
  gather([...shared], ask, (answers) => {
    const current = new Set(answers.flat())
    const sole = owned.filter((shard) => !current.has(shard))
    then({ mayStop: sole.length === 0, shards: sole.length, nodes: [...new Set(sole.flatMap(peersOf))].sort() })
  })
}
