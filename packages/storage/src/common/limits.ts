/** Limits on the write queue and flush size, shared by all stores that queue writes. */
export const defaultQueueLimits = {
  /**
   * Maximum number of queued writes. When the queue is full, writes fail with `STORE_BUSY` so that the caller can apply
   * backpressure; a longer queue would only hide a slow disk. Default 10 000, a few seconds of work.
   */
  queueWritesMax: 10_000,
  /**
   * Maximum total size of queued writes, including changes, attributes and snapshots. A larger write is accepted if the
   * queue is empty. Default 64 MiB, so that a burst of snapshots cannot exhaust memory.
   */
  queueBytesMax: 67_108_864,
  /**
   * Maximum number of writes per transaction. They are validated and encoded on the main thread, so this limits how
   * long the event loop is blocked. Default 500, about 20 ms.
   */
  flushWritesMax: 500,
  /** Maximum transaction size, to limit event loop blocking. A larger write is flushed alone. Default 4 MiB. */
  flushBytesMax: 4_194_304,
  /**
   * Minimum interval between flush starts under concurrent load, so that writes are batched. No delay is added if a
   * flush outlasts the interval, or if a single writer awaits each write. Default 8 ms, which is imperceptible and
   * halves the cost at a few hundred writes per second.
   */
  gatherMsMax: 8,
  /** Maximum number of expired receipts deleted per transaction, to limit event loop blocking. Default 1 000. */
  purgeReceiptsMax: 1_000,
} as const

/** The limits of a store's write queue. `defaultQueueLimits` describes them and has the defaults. */
export type QueueLimits = { readonly [Name in keyof typeof defaultQueueLimits]: number }

/** Limits for stores that manage their own files. */
export const ownFileLimits = {
  /**
   * Disk space to keep free, capped at an eighth of the disk. Below it, only deletions and compactions are accepted, so
   * that no flush runs out of space and leaves the stored state unknown. Default 32 MiB, twice what LevelDB writes at a
   * time.
   */
  freeBytesMin: 33_554_432,
  /**
   * Maximum number of bytes checked for corruption when a store opens. LevelDB checks its newest tables; SQLite checks
   * the whole database if it is within this size. Default 256 MiB, which takes a second or two.
   */
  checkedBytesMax: 268_435_456,
} as const

/** The limits that stores in the file system share. */
export type FileLimits = QueueLimits & { readonly [Name in keyof typeof ownFileLimits]: number }
