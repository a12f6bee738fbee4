/** Metrics of the roster. The table in `docs/reference/metrics.md` is generated from them. */
import { isBehind } from '@joinery/sync/replication'
import { Gauge, Registry } from 'prom-client'
import type { NodeRoster, RosterStatus } from '../roster/types.ts'
import type { NodeMetrics } from './metrics.ts'

const gauges: readonly [name: string, help: string, read: (status: RosterStatus) => number][] = [
  [
    'joinery_node_unsynced',
    'Whether this node has yet to receive the data of its cluster for the first time (1 or 0).',
    ({ state }) => Number(isBehind(state)),
  ],
  [
    'joinery_node_roster_nodes_down',
    'Nodes of the roster that are not running or not reachable. A restart does not reset this.',
    ({ nodes }) => nodes.filter(({ isUp }) => !isUp).length,
  ],
  [
    'joinery_node_shards_lost',
    'Shards whose only complete copy was in a store that was replaced, until the loss is accepted.',
    ({ nodes }) => nodes.reduce((sum, { lostShards }) => sum + lostShards, 0),
  ],
]

/** Creates the Prometheus metrics of a node's roster. Append their text to that of `nodeMetrics`. */
export function rosterMetrics(roster: Pick<NodeRoster, 'status'>): Pick<NodeMetrics, 'text'> {
  const registry = new Registry()
  const all = gauges.map(([name, help, read]) => [new Gauge({ name, help, registers: [registry] }), read] as const)
  return {
    text() {
      const status = roster.status()
      for (const [gauge, read] of all) gauge.set(read(status))
      return registry.metrics()
    },
  }
}
