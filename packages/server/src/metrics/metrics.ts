/**
 * The server's Prometheus metrics, from which `docs/reference/metrics.md` is generated. Names follow Prometheus
 * conventions: they end in base units (`_seconds`, `_bytes`), and counters end in `_total`. Labels have low
 * cardinality, and callers cannot introduce new values.
 */
import { collectDefaultMetrics, Gauge, Registry } from 'prom-client'
import { fileMetrics } from '../features/files/metrics.ts'
import { webhookGauges, webhookMetrics } from '../features/webhooks/metrics.ts'
import { type Instruments, instrumentsIn } from './instruments.ts'
import type { ServiceObserver } from './observer.ts'
import { type CountedSocket, Traffic } from './traffic.ts'

/** The labels and duration of one HTTP request. */
export interface RequestMeasure {
  /** The HTTP method, such as `GET`. */
  readonly method: string
  /** The pattern of the matched route, rather than the actual path. */
  readonly route: string
  /** The HTTP status code of the response. */
  readonly status: number
  /** The time taken to respond. */
  readonly seconds: number
}

/** The gauges whose values are read on each scrape. */
type CurrentName = keyof typeof gauges | keyof typeof webhookGauges

/** Reads the current value of each gauge. */
export type CurrentFigures = Readonly<Record<CurrentName, () => number>>

/** Records a server's activity as Prometheus metrics. */
export interface ServerMetrics extends ServiceObserver {
  /** Records a finished HTTP request. */
  request(measure: RequestMeasure): void
  /** Counts a refusal, by protocol and error code. */
  refused(door: 'http' | 'session', code: string): void
  /** Counts the traffic of a new connection until it closes. */
  connected?(socket: CountedSocket): void
  /** Counts the bytes of a sync protocol frame. */
  frame?(direction: 'sent' | 'received', bytes: number): void
  /** Counts a log line that was dropped by rate limiting. */
  logLineLeftOut(): void
  /** Registers the gauges, which read `figures` on each scrape. */
  watch(figures: CurrentFigures): void
  /** Returns the metrics in the Prometheus text format. */
  text(): Promise<string>
}

/** Shared by all servers, because its collectors cannot be stopped, and keep their registry in memory. */
let processRegistry: Registry | undefined

/** Creates a registry of server and process metrics. */
export function serverMetrics(): ServerMetrics {
  if (processRegistry === undefined) {
    processRegistry = new Registry()
    collectDefaultMetrics({ register: processRegistry })
  }
  const registry = Registry.merge([processRegistry])
  const instruments = instrumentsIn(registry)
  const measured = measuredIn(instruments)
  const traffic = new Traffic(instruments)
  return {
    connected: (socket) => traffic.connected(socket),
    frame: (direction, bytes) => traffic.frame(direction, bytes),
    request: ({ method, route, status, seconds }) =>
      measured.requestSeconds.observe({ method, route, status: String(status) }, seconds),
    operation(operation, outcome, seconds) {
      measured.operations.inc({ operation, outcome })
      measured.operationSeconds.observe({ operation }, seconds)
    },
    stored(door, count, seconds) {
      measured.changes.inc({ door }, count)
      measured.commitSeconds.observe(seconds)
    },
    storeRead: (read, seconds) => measured.storeReadSeconds.observe({ read }, seconds),
    sent: (seconds) => measured.lagSeconds.observe(seconds),
    merged: (count) => measured.conflictsResolved.inc(count),
    conflict: () => measured.storeConflicts.inc(),
    compacted: () => measured.compactions.inc(),
    compactionFailed: () => measured.compactionFailures.inc(),
    damaged: (record) => measured.damagedRecords.inc({ record }),
    repaired: () => measured.repairs.inc(),
    forwarded(door, isStored) {
      measured.forwards.inc({ door })
      if (!isStored) measured.forwardFailures.inc({ door })
    },
    servers(running, unreachable) {
      measured.servers.set(running)
      measured.serversUnreachable.set(unreachable)
    },
    ...fileMetrics(instruments),
    ...webhookMetrics(instruments),
    refused: (door, code) => measured.refusals.inc({ door, code }),
    logLineLeftOut: () => measured.logLinesLeftOut.inc(),
    watch(figures) {
      for (const [key, [name, help]] of Object.entries({ ...gauges, ...webhookGauges })) {
        new Gauge({
          name,
          help,
          registers: [registry],
          collect() {
            this.set(figures[key as CurrentName]())
          },
        })
      }
    },
    text() {
      traffic.flush()
      return registry.metrics()
    },
  }
}

/** Registers the metrics that are updated as events occur. */
function measuredIn({ counter, gauge, histogram }: Instruments) {
  return {
    operations: counter(
      'joinery_operations_total',
      'Operations of the service, by kind (put, apply, delete, read, list, log, poll, tenant_log, stream, subscribe, change: a batch of changes of a session) and outcome (done, refused, failed).',
      'operation',
      'outcome',
    ),
    operationSeconds: histogram(
      'joinery_operation_duration_seconds',
      'Time an operation took, through any interface. A poll counts with its wait, a stream and a subscription until they begin.',
      'operation',
    ),
    requestSeconds: histogram(
      'joinery_http_request_duration_seconds',
      'Time from an HTTP request to its response, by route as the API describes it. A stream counts until it begins.',
      'method',
      'route',
      'status',
    ),
    lagSeconds: histogram(
      'joinery_sync_lag_seconds',
      'Time from the arrival of changes over a session until they were stored and sent on.',
    ),
    commitSeconds: histogram('joinery_store_commit_duration_seconds', 'Time until a commit was durable.'),
    storeReadSeconds: histogram(
      'joinery_store_read_duration_seconds',
      'Time a read of the store took, by what was read (head, log, snapshot, documents, tenant_log, receipt).',
      'read',
    ),
    changes: counter(
      'joinery_changes_stored_total',
      'Changes stored, by the interface they came through (http, session).',
      'door',
    ),
    conflictsResolved: counter(
      'joinery_conflicts_resolved_total',
      'Changes merged with others that their author had not seen.',
    ),
    storeConflicts: counter(
      'joinery_store_conflicts_total',
      'Commits that were repeated because another server had written first.',
    ),
    compactions: counter('joinery_compactions_total', 'Histories compacted into a snapshot.'),
    compactionFailures: counter('joinery_compaction_failures_total', 'Histories that could not be compacted.'),
    forwards: counter(
      'joinery_forwards_total',
      'Writes sent to the server that is the home of their document, by the interface they came through (http, session).',
      'door',
    ),
    forwardFailures: counter(
      'joinery_forward_failures_total',
      'Forwarded writes that this server stored itself, because the home server did not in time.',
      'door',
    ),
    servers: gauge('joinery_servers_running', 'Other servers on the same store that have --peer-addr.'),
    serversUnreachable: gauge('joinery_servers_unreachable', 'Other servers that this one cannot connect to.'),
    ...measuredOfDamage(counter),
    refusals: counter('joinery_refusals_total', 'Refusals, by interface (http, session) and code.', 'door', 'code'),
    logLinesLeftOut: counter('joinery_log_lines_left_out_total', 'Log lines dropped by rate limiting.'),
  }
}

function measuredOfDamage(counter: Instruments['counter']) {
  return {
    damagedRecords: counter(
      'joinery_damaged_records_total',
      'Damaged records found by reads, by kind (head, change, snapshot, tombstone, receipt, value). A document counts once.',
      'record',
    ),
    repairs: counter('joinery_repairs_total', 'Damaged documents that were repaired.'),
  }
}

/** The name and help text of each gauge. */
const gauges = {
  sockets: ['joinery_sockets', 'Open WebSocket connections.'],
  subscriptions: ['joinery_subscriptions', 'Documents followed over WebSocket, counted per connection.'],
  streams: ['joinery_http_streams', 'Event streams and long polls that are open.'],
  requests: ['joinery_http_requests_active', 'HTTP requests being answered.'],
  unreadBytes: ['joinery_unread_bytes', 'Bytes that clients have not read yet, over all connections.'],
  followed: ['joinery_documents_followed', 'Documents that clients follow.'],
  resident: ['joinery_documents_resident', 'Documents in memory.'],
  residentBytes: ['joinery_documents_resident_bytes', 'Weight of the documents in memory.'],
  transferBytes: [
    'joinery_transfers_resident_bytes',
    'Bytes of snapshots and updates kept for clients that subscribe.',
  ],
  presenceBytes: ['joinery_presence_bytes', 'Bytes of presence states in memory.'],
  changesWaiting: ['joinery_changes_waiting', 'Changes of sessions that wait to be stored.'],
  pendingBytes: [
    'joinery_changes_pending_bytes',
    'Bytes of batches that have begun to arrive over sessions and are not stored.',
  ],
  tasksWaiting: ['joinery_document_tasks_waiting', 'Reads and writes that hold or await a document lock.'],
  compactionsWaiting: ['joinery_compactions_waiting', 'Histories waiting to be compacted, or being compacted.'],
  heapLimit: ['joinery_heap_limit_bytes', 'The V8 heap limit. The process exits if it needs more.'],
} as const
