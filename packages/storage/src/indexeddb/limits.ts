import { defaultQueueLimits, type QueueLimits } from '../common/limits.ts'
import { ANSWER_MS_MAX } from './timeout.ts'

/** Limits specific to the IndexedDB store. */
const ownIndexedDbLimits = {
  /**
   * Interval between the starts of flushes under load. Default 0, because browsers can delay a hidden tab's timers by a
   * second or even a minute, which would delay its writes.
   */
  gatherMsMax: 0,
  /**
   * The ownership lease duration, used when Web Locks are unavailable. A shorter lease lets another tab take over
   * sooner after a crash; a longer one protects a tab with throttled timers. Default 30 s, so that a hidden tab that
   * wakes once a minute yields to a visible one.
   */
  leaseMs: 30_000,
  /**
   * Timeout for IndexedDB requests. They then fail with `STORE_IO`, or with `STORE_UNKNOWN` if a write may still have
   * been stored. Default 10 s: long enough for a busy disk, and short enough for a waiting user.
   */
  answerMsMax: ANSWER_MS_MAX as 10_000,
} as const

/** The limits of an IndexedDB store and its write queue. */
export type IndexedDbLimits = QueueLimits & { readonly [Name in keyof typeof ownIndexedDbLimits]: number }

/** The limits that an IndexedDB store uses unless they are overridden. */
export const defaultIndexedDbLimits: IndexedDbLimits = { ...defaultQueueLimits, ...ownIndexedDbLimits }
