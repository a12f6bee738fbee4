/** Metrics of tombstones. The table in `docs/reference/metrics.md` is generated from them. */
import { Gauge, Registry } from 'prom-client'
import type { NodeTombstones } from '../collection/types.ts'
import type { NodeMetrics } from './metrics.ts'

/** Creates the Prometheus metrics of a node's tombstones. Append their text to that of `nodeMetrics`. */
export function tombstoneMetrics(tombstones: Pick<NodeTombstones, 'status'>): Pick<NodeMetrics, 'text'> {
  const registry = new Registry()
  const gauge = (name: string, help: string) => new Gauge({ name, help, registers: [registry] })
  const stored = gauge('joinery_node_tombstones', 'Deletions that this node remembers.')
  const blockers = gauge('joinery_node_tombstone_blockers', 'Members that keep expired tombstones from being removed.')
  return {
    text() {
      const status = tombstones.status()
      stored.set(status.tombstones)
      blockers.set(status.waitingFor.length)
      return registry.metrics()
    },
  }
}
