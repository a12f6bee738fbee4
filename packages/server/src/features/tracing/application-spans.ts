/** Records writes with the application's OpenTelemetry tracer, so that its context, sampler and exporters apply. */
import type { DocumentKey } from '@joinery/sync'
import { traceOf } from '@joinery/transport/edit-trace'
import { loggedOperation } from '../../documents/attributes.ts'
import type { Feature } from '../../feature.ts'
import { attributesOf, headerOf } from './edit-tracer.ts'

/** A `Tracer` from any 1.x version of `@opentelemetry/api`. */
export interface ApplicationTracer {
  /** Starts a span, which lasts until its `end` is called. */
  startSpan(name: string, options: object): { end(): void }
}

const SPAN_KIND_SERVER = 1

export const applicationSpansFeature: Feature<{ applicationTracer?: ApplicationTracer | undefined }> = {
  attach: (_, { applicationTracer: tracer }) =>
    tracer && {
      afterCommit({ key, version, deleted }, entries, door) {
        if (door !== 'http' || entries[0] === undefined) return
        const startTime = new Date(loggedOperation(entries[0]).time)
        const changes = entries.map(({ change }) => change)
        tracer.startSpan(deleted ? 'delete' : 'edit', { ...describe(key, version, changes), startTime }).end()
      },
      afterBatch(key, changes, { accepted, version }, receivedMs) {
        if (accepted === 0) return
        // Start a root span: many clients share a commit, so the active span may belong to an unrelated request.
        const options = { root: true, kind: SPAN_KIND_SERVER, startTime: new Date(receivedMs) }
        tracer.startSpan('store', { ...describe(key, version, changes.slice(0, accepted)), ...options }).end()
      },
    },
}

/** Returns a span's attributes, and links to the per-change traces in which clients record their own spans. */
function describe(key: DocumentKey, version: number, changes: readonly Uint8Array[]): object {
  const traces = changes.flatMap((change) => headerOf(change) ?? []).map((header) => traceOf(header))
  return {
    attributes: { ...attributesOf(key), 'joinery.version': version, 'joinery.changes': changes.length },
    links: traces.map(({ traceId, editSpanId: spanId }) => ({ context: { traceId, spanId, traceFlags: 0 } })),
  }
}
