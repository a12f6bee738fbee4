/** The metrics of an agent. The table in `docs/reference/metrics.md` is generated from this file. */
import type { Counter } from './report.ts'

export type Gauge = 'ready' | 'documents' | 'refusedDocuments' | 'pending' | 'links'

const rows: readonly (readonly [name: string, source: Gauge | Counter, help: string])[] = [
  ['ready', 'ready', 'Whether the readiness check passes: 1 or 0.'],
  ['documents', 'documents', 'Open documents.'],
  ['refused_documents', 'refusedDocuments', 'Open documents that the server refuses.'],
  ['pending', 'pending', 'Waiting values plus changes that the server has not stored.'],
  ['links', 'links', 'Relayed connections of devices.'],
  ['messages_total', 'messages', 'Messages received on mapped topics.'],
  ['written_total', 'written', 'Values written to the local copy of a document.'],
  ['ignored_total', 'ignored', 'Values that were absent, unchanged or outdated.'],
  ['rejected_total', 'rejected', 'Values that were invalid, not permitted or past a limit.'],
  ['refused_total', 'refused', 'Changes that the server refused.'],
  ['published_total', 'published', 'Values published to the broker.'],
  ['unpublished_total', 'unpublished', 'Failed attempts to publish a value.'],
  ['resets_total', 'resets', 'Totals that fell below half of the last one.'],
  ['glitches_total', 'glitches', 'Totals that the next one has shown to be wrong.'],
  ['broker_errors_total', 'brokerErrors', 'Failures of broker connections and subscriptions.'],
  ['sync_errors_total', 'syncErrors', 'Failures of the server connection or the local store.'],
  ['link_errors_total', 'linkErrors', 'Failures of relayed connections.'],
]

interface Instrument {
  readonly name: string
  readonly type: 'counter' | 'gauge'
  readonly source: Gauge | Counter
  readonly help: string
}

export const instruments: readonly Instrument[] = rows.map(([name, source, help]) => ({
  name: `joinery_mqtt_${name}`,
  type: name.endsWith('_total') ? 'counter' : 'gauge',
  source,
  help,
}))

/** Returns the metrics in the Prometheus text format. */
export function metricsText(values: Readonly<Partial<Record<Gauge | Counter, number | undefined>>>): string {
  return instruments
    .map(
      ({ name, type, source, help }) =>
        `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${name} ${values[source] ?? 0}\n`,
    )
    .join('')
}
