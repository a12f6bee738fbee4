/** Traces edits: one span for storing a change, and one for relaying a change that another server stored. */
import { CoreError, isSnapshot, openChange } from '@joinery/core'
import { type DocumentKey, type LogEntry, readLog, type Store } from '@joinery/sync'
import { checkRatio, isRecorded, spanIdOf, traceOf } from '@joinery/transport/edit-trace'
import { type Span, SpanExporter, type SpanExporterOptions } from '@joinery/transport/span-exporter'
import { documentAttributes, loggedOperation } from '../../documents/attributes.ts'
import { type CollectorOptions, spanSender } from './send-spans.ts'

type ExportSetting = 'appendPath' | 'resourceAttributes' | 'timeoutMs' | 'delayMs' | 'batchSpansMax' | 'queueSpansMax'

/** Configures the export of edit traces to OpenTelemetry. */
export interface TraceOptions extends CollectorOptions, Pick<SpanExporterOptions, ExportSetting> {
  /** The URL of an OpenTelemetry collector, such as `http://localhost:4318`. */
  readonly endpoint: string
  /** The service name shown in traces. Default `joinery`. */
  readonly serviceName?: string | undefined
  /** The fraction of edits to trace, from 0 to 1. Default 1. Use the same value in clients. */
  readonly ratio?: number | undefined
  /** HTTP headers to send to the collector. */
  readonly headers?: Readonly<Record<string, string>> | undefined
}

export interface EditTracerOptions extends TraceOptions {
  /** Identifies this server in traces. */
  readonly instance: string
  readonly nowMs: () => number
  readonly onFailure: (reason: unknown) => void
}

type Part = Pick<Span, 'name' | 'kind' | 'attributes'> & { readonly startMs: number; readonly endMs: number }

export class EditTracer {
  readonly #options: EditTracerOptions
  readonly #exporter: SpanExporter
  #isClosed = false

  /** Starts a background check that the collector is reachable. Throws `TypeError` for an invalid endpoint. */
  constructor(options: EditTracerOptions) {
    this.#options = options
    checkRatio(options.ratio, process.emitWarning)
    this.#exporter = new SpanExporter({
      ...options,
      serviceName: options.serviceName ?? 'joinery',
      send: spanSender(options),
      after(ms, task) {
        const timer = setTimeout(task, ms).unref()
        return () => clearTimeout(timer)
      },
    })
    void this.#checkCollector()
  }

  /** Reports a wrong URL or key at startup. This is not fatal, because the collector may start later. */
  async #checkCollector(): Promise<void> {
    const failure = await this.#exporter.check()
    if (failure === undefined || this.#isClosed) return
    const { origin } = new URL(this.#options.endpoint)
    failure.message = `the startup check of ${origin} failed: ${failure.message}`
    this.#options.onFailure(failure)
  }

  /** Records that a client's changes were stored and broadcast to this server's subscribers. */
  stored(
    { tenant, id }: DocumentKey,
    changes: readonly Uint8Array[],
    part: { readonly startMs: number; readonly version: number },
  ): void {
    const endMs = this.#options.nowMs()
    const attributes = {
      ...attributesOf({ tenant, id }),
      'joinery.version': part.version,
      'joinery.changes': changes.length,
    }
    for (const change of changes)
      this.#record(change, { name: 'store', kind: 'server', startMs: part.startMs, endMs, attributes })
  }

  /** Records a write made over HTTP. The server is its author, so this is the root span. */
  written(key: DocumentKey, entries: readonly LogEntry[]): void {
    const endMs = this.#options.nowMs()
    for (const { change, version } of entries) {
      const attributes = { ...attributesOf(key), 'joinery.version': version }
      this.#record(change, { name: 'edit', kind: 'server', startMs: endMs, endMs, attributes })
    }
  }

  /** Records that changes stored by another server were relayed to this server's clients. */
  relayed(key: DocumentKey, entries: readonly LogEntry[]): void {
    this.#relay(key, entries, this.#options.nowMs())
  }

  /** Like `relayed`, but reads the entries after a given version from the store. */
  relayedSince(store: Store, key: DocumentKey, after: number): void {
    const endMs = this.#options.nowMs()
    entriesAfter(store, key, after)
      .then((entries) => this.#relay(key, entries, endMs))
      .catch(this.#options.onFailure)
  }

  #relay(key: DocumentKey, entries: readonly LogEntry[], endMs: number): void {
    for (const entry of entries) {
      const startMs = Date.parse(loggedOperation(entry).time)
      const attributes = { ...attributesOf(key), 'joinery.version': entry.version }
      this.#record(entry.change, { name: 'relay', kind: 'consumer', startMs, endMs, attributes })
    }
  }

  #record(change: Uint8Array, { startMs, endMs, name, ...part }: Part): void {
    const header = headerOf(change)
    const trace = header && traceOf(header)
    const { ratio = 1, instance } = this.#options
    if (trace === undefined || !isRecorded(trace, ratio)) return
    const { traceId, editSpanId } = trace
    const isFirst = name === 'edit'
    this.#exporter.add({
      ...part,
      traceId,
      name,
      spanId: isFirst ? editSpanId : spanIdOf(trace, name, instance),
      ...(!isFirst && { parentSpanId: editSpanId }),
      // The root span starts at the change's own timestamp.
      startMicros: isFirst ? Math.min(header?.timeMicros ?? 0, endMs * 1000) : startMs * 1000,
      endMicros: endMs * 1000,
    })
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.#exporter.close()
  }
}

async function entriesAfter(store: Store, key: DocumentKey, after: number): Promise<readonly LogEntry[]> {
  const head = await store.head(key)
  if (head === undefined || head.deleted || documentAttributes(head).base > after) return []
  return (await readLog(store, head, { after })) ?? []
}

export const attributesOf = ({ tenant, id }: DocumentKey): Readonly<Record<string, string>> => ({
  'joinery.tenant': tenant,
  'joinery.document': id,
})

/** Returns a change's header, or undefined for a snapshot or a deletion entry. */
export function headerOf(change: Uint8Array): ReturnType<typeof openChange>['header'] | undefined {
  try {
    return isSnapshot(change) ? undefined : openChange(change).header
  } catch (error) {
    if (error instanceof CoreError) return undefined
    throw error
  }
}
