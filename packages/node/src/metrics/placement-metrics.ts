/** Placement metrics. The table in `docs/reference/metrics.md` is generated from them. */
import { Gauge, Registry } from 'prom-client'
import type { NodePlacement, NodePlacementStatus } from '../placement/types.ts'
import type { NodeMetrics } from './metrics.ts'

const ruleGauges = [
  ['joinery_node_shards', 'Shards in the cluster, by rule.', 'shards'],
  ['joinery_node_shards_owned', 'Shards that this node owns, by rule.', 'owned'],
  [
    'joinery_node_shards_under_replicated',
    'Shards with fewer running owners than the rule requires, by rule.',
    'underReplicated',
  ],
  ['joinery_node_shards_unavailable', 'Shards without a running owner, by rule.', 'unavailable'],
] as const

const nodeGauges: readonly [name: string, help: string, read: (status: NodePlacementStatus) => number][] = [
  [
    'joinery_node_shards_receiving',
    'Shards of this node that have not matched their other owners since the placement changed.',
    ({ receiving }) => receiving,
  ],
  [
    'joinery_node_handover_remaining_documents',
    'Documents that this node has yet to hand over.',
    ({ handOver }) => handOver.remaining,
  ],
  [
    'joinery_node_handover_copied_documents',
    'Remaining documents that their owners have. They are dropped once their whole shard is copied.',
    ({ handOver }) => handOver.copied ?? 0,
  ],
  [
    'joinery_node_handover_done_documents',
    'Documents handed over since the placement changed or the node started.',
    ({ handOver }) => handOver.done,
  ],
]

/** Creates the Prometheus metrics of a node's placement. Append their text to that of `nodeMetrics`. */
export function placementMetrics(placement: Pick<NodePlacement, 'status'>): Pick<NodeMetrics, 'text'> {
  const registry = new Registry()
  const registers = [registry]
  const byRule = ruleGauges.map(
    ([name, help, figure]) => [new Gauge({ name, help, labelNames: ['rule'], registers }), figure] as const,
  )
  const ofNode = nodeGauges.map(([name, help, read]) => [new Gauge({ name, help, registers }), read] as const)
  return {
    text() {
      const status = placement.status()
      registry.resetMetrics()
      for (const rule of status?.rules ?? []) {
        for (const [gauge, figure] of byRule) gauge.set({ rule: rule.pattern }, rule[figure])
      }
      for (const [gauge, read] of ofNode) gauge.set(status === undefined ? 0 : read(status))
      return registry.metrics()
    },
  }
}
