/** Node metrics in the Prometheus text format. The table in `docs/reference/metrics.md` is generated from them. */
import type { Output } from '@joinery/sync/replication'
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from 'prom-client'
import type { NodeObserver } from '../observer.ts'
import { isEditTicket } from '../outcomes.ts'
import type { NodeStatus } from '../types.ts'
import { SyncMetrics } from './sync-metrics.ts'

/** An observer that records a node's activity as Prometheus metrics. */
export interface NodeMetrics extends NodeObserver {
  /** Registers the gauges, which call `status` on every scrape. */
  watch(status: () => NodeStatus): void
  /** Returns the metrics in the Prometheus text format. */
  text(): Promise<string>
}

/** Histogram buckets in seconds. They cover latencies from an in-memory commit to a stalled disk. */
const SECONDS = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10]

/** Shared by all nodes, because its collectors cannot be stopped, and keep their registry in memory. */
let processRegistry: Registry | undefined

/** Creates a registry of node and process metrics. Pass it as `NodeOptions.observer`. */
export function nodeMetrics(): NodeMetrics {
  if (processRegistry === undefined) {
    processRegistry = new Registry()
    collectDefaultMetrics({ register: processRegistry })
  }
  const registry = Registry.merge([processRegistry])
  const measured = measuredIn(registry)
  const sync = new SyncMetrics(registry)
  return {
    connected: () => measured.connections.inc(),
    refused: (code) => measured.refusals.inc({ code }),
    stored: (seconds) => measured.storeSeconds.observe(seconds),
    storeFailed: () => measured.storeFailures.inc(),
    output(output) {
      count(measured, output)
      sync.output(output)
    },
    watch(status) {
      sync.watch(status)
      for (const [name, help, read] of gauges) {
        new Gauge({
          name,
          help,
          registers: [registry],
          collect() {
            this.set(read(status()))
          },
        })
      }
      new Gauge({
        name: 'joinery_node_memory_bytes',
        help: 'Memory by type: loaded documents (encoded size), index and tombstones (estimates), unstored, early, pushes, transfers.',
        labelNames: ['type'],
        registers: [registry],
        collect() {
          for (const [type, bytes] of Object.entries(status().memory ?? {})) this.set({ type }, bytes)
        },
      })
    },
    text: () => registry.metrics(),
  }
}

/** Creates the counters and histograms. */
function measuredIn(registry: Registry) {
  const registers = [registry]
  const counter = (name: string, help: string, ...labelNames: string[]) =>
    new Counter({ name, help, labelNames, registers })
  return {
    connections: counter('joinery_node_connections_total', 'Connections established with other nodes.'),
    refusals: counter('joinery_node_refusals_total', 'Connections that failed or had to be closed, by code.', 'code'),
    peerRefusals: counter(
      'joinery_node_peer_refusals_total',
      'Messages from peers that were rejected, by code.',
      'code',
    ),
    sent: counter(
      'joinery_node_messages_total',
      'Messages sent to other nodes, by cause (live, repair, control).',
      'cause',
    ),
    sentBytes: counter('joinery_node_message_bytes_total', 'Message bytes sent to other nodes, by cause.', 'cause'),
    edits: counter('joinery_node_edits_total', 'Edits on this node, by outcome (admitted, refused).', 'outcome'),
    changes: counter('joinery_node_changes_received_total', 'Changes accepted from other nodes.'),
    anomalies: counter(
      'joinery_node_anomalies_total',
      'Document anomalies (forked, renewed, diverged, too-large) and recoveries (repaired), by kind.',
      'kind',
    ),
    storeFailures: counter('joinery_node_store_failures_total', 'Failed store reads and writes.'),
    storeSeconds: new Histogram({
      name: 'joinery_node_store_write_duration_seconds',
      help: 'Time taken for a write to become durable.',
      buckets: SECONDS,
      registers,
    }),
  }
}

function count(measured: ReturnType<typeof measuredIn>, output: Output): void {
  switch (output.type) {
    case 'send':
      measured.sent.inc({ cause: output.cause })
      measured.sentBytes.inc({ cause: output.cause }, output.bytes.length)
      break
    case 'admitted':
    case 'refused':
      if (isEditTicket(output.ticket)) measured.edits.inc({ outcome: output.type })
      break
    case 'changed':
      measured.changes.inc(output.headers.length)
      break
    case 'peer-refused':
      measured.peerRefusals.inc({ code: output.code })
      break
    case 'forked':
    case 'renewed':
    case 'diverged':
    case 'too-large':
    case 'repaired':
      measured.anomalies.inc({ kind: output.type })
      break
    default:
  }
}

const gauges: readonly [name: string, help: string, read: (status: NodeStatus) => number][] = [
  ['joinery_node_peers', 'Connected peers.', ({ peers }) => peers.length],
  [
    'joinery_node_members',
    'Known nodes that are not marked as gone, including this one.',
    ({ members }) => members.filter(({ state }) => state === 'alive' || state === 'suspect').length,
  ],
  [
    'joinery_node_members_unreachable',
    'Members that are considered dead and have not left.',
    ({ members }) => members.filter(({ state }) => state === 'dead').length,
  ],
  ['joinery_node_lives', 'Stored document incarnations, including ended ones.', ({ replication }) => replication.lives],
  [
    'joinery_node_unstored_bytes',
    'Bytes of changes waiting to be stored.',
    ({ replication }) => replication.unstoredBytes,
  ],
  ['joinery_node_pushes', 'Pushes that have not been acknowledged yet.', ({ replication }) => replication.pushes],
  ['joinery_node_changes_early', 'Changes waiting for a missing dependency.', ({ replication }) => replication.early],
  [
    'joinery_node_forks',
    'Actors that this node lists as having two conflicting histories.',
    ({ forks }) => forks.length,
  ],
  [
    'joinery_node_waiting_bytes',
    'Bytes waiting to be sent, across all connections.',
    ({ transport }) => transport.waitingBytes,
  ],
  [
    'joinery_node_dropped_messages',
    'Messages dropped since startup because there was no route or no buffer space.',
    ({ transport }) => transport.droppedMessages,
  ],
]
