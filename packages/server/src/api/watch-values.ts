/** Streams a document's value to one HTTP client: first a snapshot or catch-up patch, then every change. */
import type { Scheduler } from '@joinery/sync'
import { diffJson } from '../documents/json-patch.ts'
import type { LiveDocument } from '../documents/live-document.ts'
import { ValueStream } from '../documents/value-stream.ts'
import type { DocumentValue, ValueEvent } from '../types.ts'

export interface WatchValuesOptions {
  /** The document value that the client already has, if any. */
  readonly past: DocumentValue | undefined
  readonly now: DocumentValue
  readonly read: () => Promise<DocumentValue>
  readonly scheduler: Scheduler
  readonly onEvent: (event: ValueEvent) => void
}

/** Starts streaming a document's values. Returns a function that unsubscribes and releases the document. */
export function watchValues(document: LiveDocument, options: WatchValuesOptions): () => void {
  const { past, now, read, scheduler, onEvent } = options
  if (past === undefined) onEvent({ kind: 'snapshot', value: now })
  else onEvent({ kind: 'patch', from: past.version, value: now, patch: diffJson(past.value, now.value) })
  document.values ??= follow(document, new ValueStream(read, scheduler))
  const stop = document.values.listen(now, onEvent)
  let stopped = false
  return () => {
    if (stopped) return
    stopped = true
    stop()
    document.release()
  }
}

/** Never unsubscribes, because the stream has the same lifetime as the live document. */
function follow(document: LiveDocument, stream: ValueStream): ValueStream {
  document.feed.follow(stream)
  return stream
}
