/** Metrics of the roster. The table in `docs/reference/metrics.md` is generated from them. */
import { Gauge, Registry } from 'prom-client'
import type { NodeRoster, RosterStatus } from '../roster/types.ts'
import type { NodeMetrics } from './metrics.ts'

const gauges: readonly [name: string, help: string, read: (status: RosterStatus) => number][] = [
  [
    'joinery_node_unsynced',
    'Whether this node has yet to catch up with its cluster since it started, or is fenced (1 or 0).',
    ({ state }) => Number(state !== 'synced' && state !== 'standalone'),
  ],
  [
    'joinery_node_roster_nodes_down',
    'Nodes of the roster that are not running or not reachable. A restart does not reset this.',
    ({ nodes }) => nodes.filter(({ isUp }) => !isUp).length,
  ],
  [
    'joinery_node_shards_lost',
    'Shards whose only complete copy was in a store that was replaced, until the loss is accepted. With several such stores, the largest loss.',
    ({ nodes }) => Math.max(0, ...nodes.map(({ lostShards }) => lostShards)),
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
