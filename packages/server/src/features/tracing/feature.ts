/** Records OpenTelemetry spans for edits that are stored or relayed. */
import type { Feature } from '../../feature.ts'
import type { EditTracer } from './edit-tracer.ts'

export const tracingFeature: Feature<{ tracer?: EditTracer | undefined }> = {
  attach: ({ store }, { tracer }) =>
    tracer && {
      afterCommit({ key, deleted }, entries, door) {
        if (door === 'http' && !deleted) tracer.written(key, entries)
      },
      afterBatch: (key, changes, { accepted, version }, startMs) =>
        tracer.stored(key, changes.slice(0, accepted), { startMs, version }),
      afterRelay: (key, after, entries) =>
        entries ? tracer.relayed(key, entries) : tracer.relayedSince(store, key, after),
      close: () => tracer.close(),
    },
}
