/** Waits for changes to a document. */
import type { Scheduler } from '@joinery/sync'
import type { LiveDocument } from '../documents/live-document.ts'

export interface NewsOptions {
  /** The version that the caller has. */
  readonly after: number
  readonly scheduler: Scheduler
  readonly waitMs: number
  readonly signal?: AbortSignal | undefined
}

/** Resolves when a newer version exists, the document is deleted, `waitMs` elapses or the signal aborts. */
export function news({ feed }: LiveDocument, { after, scheduler, waitMs, signal }: NewsOptions): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      cancel()
      unfollow()
      signal?.removeEventListener('abort', done)
      resolve()
    }
    const cancel = scheduler.after(waitMs, done)
    const unfollow = feed.follow({ wake: () => feed.head > after && done(), ended: done })
    signal?.addEventListener('abort', done)
    if (signal?.aborted || feed.head > after) done()
  })
}
