/**
 * The server's Prometheus metrics, from which `docs/reference/metrics.md` is generated. Names follow Prometheus
 * conventions: they end in base units (`_seconds`, `_bytes`), and counters end in `_total`. Labels have low
 * cardinality, and callers cannot introduce new values.
 */
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from 'prom-client'
import type { OperationName, OperationOutcome, ServiceObserver, StoreRead } from './observer.ts'

export interface RequestMeasure {
  readonly method: string
  readonly route: string
  readonly status: number
  readonly seconds: number
}

type CurrentName =
  | 'sockets'
  | 'subscriptions'
  | 'streams'
  | 'requests'
  | 'unreadBytes'
  | 'followed'
  | 'resident'
  | 'residentBytes'
  | 'transferBytes'
  | 'presenceBytes'
  | 'changesWaiting'
  | 'pendingBytes'
  | 'tasksWaiting'
  | 'compactionsWaiting'
  | 'heapLimit'
  | 'webhookWaitSeconds'
  | 'webhooksDisabled'

/** Reads the current value of each gauge. */
export type CurrentFigures = Readonly<Record<CurrentName, () => number>>

export interface ServerMetrics extends ServiceObserver {
  request(measure: RequestMeasure): void
  refused(door: 'http' | 'session', code: string): void
  /** Counts a log line that was dropped by rate limiting. */
  logLineLeftOut(): void
  /** Adds the gauges. */
  watch(figures: CurrentFigures): void
  text(): Promise<string>
}

/** Histogram buckets from an in-memory commit to a stalled disk, fine enough for p50, p95 and p99 at both ends. */
const SECONDS = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60]

export function serverMetrics(): ServerMetrics {
  const registry = new Registry()
  collectDefaultMetrics({ register: registry })
  const measured = measuredIn(registry)
  return {
    request: ({ method, route, status, seconds }) =>
      measured.requestSeconds.observe({ method, route, status: String(status) }, seconds),
    operation(operation: OperationName, outcome: OperationOutcome, seconds: number) {
      measured.operations.inc({ operation, outcome })
      measured.operationSeconds.observe({ operation }, seconds)
    },
    stored(door, count, seconds) {
      measured.changes.inc({ door }, count)
      measured.commitSeconds.observe(seconds)
    },
    storeRead: (read: StoreRead, seconds: number) => measured.storeReadSeconds.observe({ read }, seconds),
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
    fileRemoved(reason, bytes) {
      measured.filesRemoved.inc({ reason })
      measured.fileBytesRemoved.inc(bytes)
    },
    filesInDoubt: (isInDoubt) => measured.filesInDoubt.set(Number(isInDoubt)),
    delivered: (isAccepted) => measured.webhookDeliveries.inc({ outcome: isAccepted ? 'accepted' : 'refused' }),
    refused: (door, code) => measured.refusals.inc({ door, code }),
    logLineLeftOut: () => measured.logLinesLeftOut.inc(),
    watch(figures) {
      for (const [key, [name, help]] of Object.entries(gauges)) {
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
    text: () => registry.metrics(),
  }
}

function makersIn(registry: Registry) {
  const registers = [registry]
  return {
    counter: (name: string, help: string, ...labelNames: string[]) =>
      new Counter({ name, help, labelNames, registers }),
    gauge: (name: string, help: string) => new Gauge({ name, help, registers }),
    histogram: (name: string, help: string, ...labelNames: string[]) =>
      new Histogram({ name, help, labelNames, buckets: SECONDS, registers }),
  }
}

/** Registers the metrics that are updated as events occur. */
function measuredIn(registry: Registry) {
  const { counter, gauge, histogram } = makersIn(registry)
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
      'Time from an HTTP request to its answer, by route as the API describes it. A stream counts until it begins.',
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
      'Those that the home did not store in time, so that this server did.',
      'door',
    ),
    servers: gauge('joinery_servers_running', 'Other servers on the same store that have --peer-addr.'),
    serversUnreachable: gauge('joinery_servers_unreachable', 'Those to which there is no connection.'),
    ...measuredOfFiles(registry),
    ...measuredOfDamage(registry),
    webhookDeliveries: counter(
      'joinery_webhook_deliveries_total',
      'Events sent to webhooks, by outcome (accepted, refused).',
      'outcome',
    ),
    refusals: counter('joinery_refusals_total', 'Refusals, by interface (http, session) and code.', 'door', 'code'),
    logLinesLeftOut: counter(
      'joinery_log_lines_left_out_total',
      'Lines that callers caused faster than the log takes them.',
    ),
  }
}

function measuredOfDamage(registry: Registry) {
  const { counter } = makersIn(registry)
  return {
    damagedRecords: counter(
      'joinery_damaged_records_total',
      'Damaged records that reads have met, by kind (head, change, snapshot, tombstone, receipt, value). A document counts once.',
      'record',
    ),
    repairs: counter('joinery_repairs_total', 'Damaged documents that were repaired.'),
  }
}

function measuredOfFiles(registry: Registry) {
  const { counter, gauge } = makersIn(registry)
  return {
    filesRemoved: counter(
      'joinery_files_removed_total',
      'Removals of files or their pieces, by reason (unused, deleted, abandoned, leftover, invalid).',
      'reason',
    ),
    fileBytesRemoved: counter('joinery_files_removed_bytes_total', 'Bytes of those removals.'),
    filesInDoubt: gauge(
      'joinery_files_removal_paused',
      'Whether no files are removed (1) because their place may not belong to this store. The log says why.',
    ),
  }
}

const gauges: Readonly<Record<CurrentName, readonly [name: string, help: string]>> = {
  sockets: ['joinery_sockets', 'Open WebSocket connections.'],
  subscriptions: ['joinery_subscriptions', 'Documents followed over WebSocket, counted per connection.'],
  streams: ['joinery_http_streams', 'Event streams and long polls that are open.'],
  requests: ['joinery_http_requests_active', 'HTTP requests being answered.'],
  unreadBytes: ['joinery_unread_bytes', 'Bytes that were sent and not taken, over all connections.'],
  followed: ['joinery_documents_followed', 'Documents that clients follow.'],
  resident: ['joinery_documents_resident', 'Documents in memory.'],
  residentBytes: ['joinery_documents_resident_bytes', 'Bytes that the documents in memory were made of.'],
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
  tasksWaiting: ['joinery_document_tasks_waiting', 'Reads and writes that wait for their document, or have it.'],
  compactionsWaiting: ['joinery_compactions_waiting', 'Histories waiting to be compacted, or being compacted.'],
  heapLimit: ['joinery_heap_limit_bytes', 'Memory that the process can use for objects. It ends when it needs more.'],
  webhookWaitSeconds: [
    'joinery_webhook_wait_seconds',
    'How long the oldest event waits that this server has to send to a webhook.',
  ],
  webhooksDisabled: [
    'joinery_webhooks_disabled',
    'Webhooks to which this server sends nothing, because they responded with 410 or accepted nothing for days.',
  ],
}
