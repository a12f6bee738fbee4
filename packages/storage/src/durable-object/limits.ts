import { defaultQueueLimits, type QueueLimits } from '../common/limits.ts'

/** Limits specific to the store in a Durable Object, whose isolate has 128 MB of memory. */
const ownDurableObjectLimits = {
  /** Maximum total size of queued writes. A larger write is accepted if the queue is empty. Default 16 MiB. */
  queueBytesMax: 16_777_216,
  /** Interval between the starts of flushes under load. Default 0, because rows are billed and flushes are not. */
  gatherMsMax: 0,
  /**
   * Maximum size of the result of one read, such as a page of a log. A larger read fails with `STORE_IO`, because
   * running out of memory would reset every object in the isolate. Default 64 MiB.
   */
  readBytesMax: 67_108_864,
  /**
   * The database size at which new changes fail with `STORE_FULL`. Documents can still be read, compacted and deleted.
   * Default 9.9 GB, which leaves room for that below Cloudflare's 10 GB.
   */
  databaseBytesMax: 9_900_000_000,
} as const

/** The limits of a store in a Durable Object. */
export type DurableObjectLimits = QueueLimits & { readonly [Name in keyof typeof ownDurableObjectLimits]: number }

export const defaultDurableObjectLimits: DurableObjectLimits = { ...defaultQueueLimits, ...ownDurableObjectLimits }
