/**
 * A placeholder that a device subscribes to instead of a damaged document. It looks like a lost document, so the device
 * uploads its copy. The subscription then ends, and the device resubscribes.
 */
import {
  Budget,
  Feed,
  type HostedDocument,
  PresenceBoard,
  type Scheduler,
  type SessionLimits,
  SessionRefusal,
  type Submission,
} from '@joinery/sync'
import { asSessionRefusal } from '../documents/session-refusal.ts'

/** How long to wait for the device's copy. The largest snapshot takes minutes on a slow connection. */
const WAIT_MS = 300_000

export const DAMAGED = 'the document is damaged on the server, which is waiting for a device to supply a copy'

export interface StandInOptions {
  readonly handle: number
  readonly tenant: string
  readonly limits: SessionLimits
  readonly scheduler: Scheduler
  /** Handles the copy that the device submits. Throws `SessionRefusal`. */
  readonly take: (submission: Submission) => Promise<void>
}

export function standIn({ handle, tenant, limits, scheduler, take }: StandInOptions): HostedDocument {
  const feed = new Feed(0, limits, (task) => scheduler.soon(task))
  const end = (): void => feed.end('unavailable', DAMAGED)
  const cancel = scheduler.after(WAIT_MS, end)
  const budget = new Budget(limits.presenceBytesMax, limits.presenceBytesMax)
  return {
    handle,
    feed,
    presence: new PresenceBoard({ limits, scheduler, tenant, budget }),
    incarnation: '',
    catchUp: async () => ({ payload: new Uint8Array(0), version: 0, transfer: '' }),
    async submit(submission) {
      // Refuse even on success. The device learns what was stored when it resubscribes.
      const later = new SessionRefusal('unavailable', DAMAGED, { retryAfterMs: limits.retryAfterMs })
      try {
        await take(submission)
        end()
        return { accepted: 0, version: 0, refusal: later }
      } catch (error) {
        // Deliver the refusal before ending the subscription, or the device would keep resending its copy.
        scheduler.after(limits.retryAfterMs, end)
        return { accepted: 0, version: 0, refusal: asSessionRefusal(error, limits) }
      }
    },
    release: cancel,
  }
}
