/** Traces edits with OpenTelemetry, from a key press on one device until the edit is shown on another. */

import { type ChangeHeader, isSnapshot, openChange, readBundle, replicaOf } from '@joinery/core'
import { checkRatio, isRecorded, spanIdOf, traceOf } from '@joinery/transport/edit-trace'
import { fetchWithinOrigin } from '@joinery/transport/redirects'
import { type SendSpans, type Span, SpanExporter } from '@joinery/transport/span-exporter'
import type { ClientFeature } from './client/parts.ts'
import { partsOf } from './client/parts.ts'
import type { Client } from './client/types.ts'

/** Options of `traceEdits`. */
export interface TraceEditsOptions {
  /** The URL of an OpenTelemetry collector, such as `https://collector.example`. It must allow your origin. */
  readonly endpoint: string
  /** The application's name in traces. */
  readonly serviceName: string
  /** The fraction of edits to sample, from 0 to 1. Default 1. Use the same value on the servers. */
  readonly ratio?: number
  /** Headers for the collector. */
  readonly headers?: Readonly<Record<string, string>>
  /** Sends spans to the collector. Default: the platform's `fetch`. */
  readonly send?: SendSpans
  /** Called once per kind of failure when spans are delayed or dropped. Default: a console warning. */
  readonly onFailure?: (reason: unknown) => void
}

/** Controls the recording that `traceEdits` started. */
export interface EditTraces {
  /** Sends the spans recorded so far. */
  flush(): Promise<void>
  /** Stops recording and sends the remaining spans. */
  close(): Promise<void>
}

const warn = (reason: unknown): void => console.warn('Joinery: traces were not delivered:', reason)

/** Records edits that this client makes and receives. Throws `TypeError` for an invalid endpoint. */
export function traceEdits(client: Client, options: TraceEditsOptions): EditTraces {
  const { context, attach } = partsOf(client)
  const { tenant, host, clock } = context
  const { ratio = 1, send = (url, init) => fetchWithinOrigin(fetch, url, init), onFailure = warn } = options
  checkRatio(ratio, console.warn)
  const exporter = new SpanExporter({
    ...options,
    send,
    onFailure,
    get instance() {
      return context.nodeId
    },
    after: (ms, task) => host.setTimer(ms, task),
  })
  const nowMicros = (): number => clock.nowMs() * 1000
  const record = (header: ChangeHeader, document: string, span: Pick<Span, 'startMicros' | 'endMicros'>): void => {
    const trace = traceOf(header)
    if (!isRecorded(trace, ratio)) return
    const { traceId, editSpanId } = trace
    const { nodeId } = context
    const isOwn = replicaOf(header.actor) === nodeId
    exporter.add({
      ...span,
      ...(isOwn
        ? { traceId, spanId: editSpanId, name: 'edit', kind: 'client' }
        : {
            traceId,
            spanId: spanIdOf(trace, 'show', nodeId),
            parentSpanId: editSpanId,
            name: 'show',
            kind: 'consumer',
          }),
      attributes: { 'joinery.tenant': tenant, 'joinery.document': document, 'joinery.node': nodeId },
    })
  }
  const observer: ClientFeature = {
    stored(document, changes) {
      const endMicros = nowMicros()
      for (const { bytes } of changes) {
        const { header } = openChange(bytes)
        record(header, document, { startMicros: header.timeMicros, endMicros })
      }
    },
    received(document, payload) {
      if (isSnapshot(payload)) return
      const startMicros = nowMicros()
      const headers = readBundle(payload)
        .filter((bytes) => !isSnapshot(bytes))
        .map((bytes) => openChange(bytes).header)
      const others = headers.filter(({ actor }) => replicaOf(actor) !== context.nodeId)
      afterPaint(host.setTimer, () => {
        const endMicros = nowMicros()
        for (const header of others) record(header, document, { startMicros, endMicros })
      })
    },
  }
  const detach = attach(observer)
  return {
    flush: () => exporter.flush(),
    close() {
      detach()
      return exporter.close()
    },
  }
}

/** Globals that exist only in browsers. */
interface Page {
  readonly document?: { readonly visibilityState: string }
  readonly requestAnimationFrame?: (task: () => void) => unknown
}

/** Runs `task` after the next frame is painted. Hidden pages paint no frames, so they do not wait. */
function afterPaint(setTimer: (ms: number, task: () => void) => unknown, task: () => void): void {
  const { document, requestAnimationFrame: nextFrame } = globalThis as Page
  if (nextFrame === undefined || document?.visibilityState !== 'visible') setTimer(0, task)
  else nextFrame(() => setTimer(0, task))
}
