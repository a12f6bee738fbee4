/** Metrics of partitions, convergence and anti-entropy. */
import type { Output } from '@joinery/sync/replication'
import { Counter, Gauge, Histogram, type Registry } from 'prom-client'
import type { NodeStatus } from '../types.ts'

export class SyncMetrics {
  readonly #registers: Registry[]
  readonly #partitionSeconds: Histogram
  readonly #convergenceSeconds: Histogram

  constructor(registry: Registry) {
    this.#registers = [registry]
    this.#partitionSeconds = new Histogram({
      name: 'joinery_node_partition_duration_seconds',
      help: 'How long a member was unreachable, recorded when it returns. Buckets range from 30 seconds to a day.',
      buckets: [30, 60, 120, 300, 900, 3_600, 14_400, 86_400],
      registers: this.#registers,
    })
    this.#convergenceSeconds = new Histogram({
      name: 'joinery_node_convergence_seconds',
      help: 'Time from a change on another node until this node applied it. Buckets range from 10 ms to an hour.',
      buckets: [0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 60, 600, 3_600],
      registers: this.#registers,
    })
  }

  output(output: Output): void {
    if (output.type === 'returned') this.#partitionSeconds.observe(output.downMs / 1000)
    else if (output.type === 'changed') {
      for (const { timeMicros } of output.headers) {
        // Seeds carry the fixed time 1, not the time at which they were made.
        if (timeMicros > 1) this.#convergenceSeconds.observe(Math.max(0, Date.now() - timeMicros / 1000) / 1000)
      }
    }
  }

  watch(status: () => NodeStatus): void {
    new Gauge({
      name: 'joinery_node_partition_seconds',
      help: 'The longest time for which a node of the roster is currently unreachable; 0 if all are reachable.',
      registers: this.#registers,
      collect() {
        this.set(status().replication.outageMs / 1000)
      },
    })
    new Counter({
      name: 'joinery_node_comparisons_total',
      help: 'Anti-entropy comparisons started by this node, by outcome (answered, failed).',
      labelNames: ['outcome'],
      registers: this.#registers,
      collect() {
        const { antiEntropy } = status().replication
        this.reset()
        for (const outcome of ['answered', 'failed'] as const) this.inc({ outcome }, antiEntropy[outcome])
      },
    })
  }
}
