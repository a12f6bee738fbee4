/** Bounds of every store that queues its writes: what may wait, and how much one flush takes. */
export const defaultQueueLimits = {
  /**
   * Writes that wait for a transaction. At a full queue a write is refused with `STORE_BUSY`: the caller holds the request and
   * can delay its answer, while a longer queue would only hide that the medium is behind. Default 10 000, some seconds of work.
   */
  queueWritesMax: 10_000,
  /**
   * Bytes of the writes that wait, changes, attributes and snapshots together. A write larger than this is taken when nothing
   * else waits. Default 64 MiB, so that a burst of snapshots cannot exhaust memory.
   */
  queueBytesMax: 67_108_864,
  /**
   * Writes that share one transaction. They are checked and laid out on the thread of the host, so this bounds how long the
   * host cannot answer requests. Default 500, about 20 ms.
   */
  flushWritesMax: 500,
  /** Bytes that share one transaction, for the same reason; one larger write flushes alone. Default 4 MiB. */
  flushBytesMax: 4_194_304,
  /**
   * Milliseconds between the beginnings of two flushes while concurrent writes arrive, so that more of them share one. A
   * flush that takes longer, as on a slow disk, is followed by the next at once, and a writer that waits for each of its writes never
   * waits for this. Default 8 ms, which is not noticeable; at some hundred writes a second it halves what they cost.
   */
  gatherMsMax: 8,
  /** Receipts forgotten in one transaction, for the same reason; a purge takes as many transactions as it needs. Default 1 000. */
  purgeReceiptsMax: 1_000,
} as const

export type QueueLimits = { readonly [Name in keyof typeof defaultQueueLimits]: number }

/** Bounds of stores that keep files of their own. */
export const ownFileLimits = {
  /**
   * Bytes that stay free on the disk, or an eighth of a disk that is smaller: below it writes are refused with `STORE_FULL`, before a flush
   * finds no room and leaves it unknown what is stored. Default 32 MiB, twice what LevelDB writes at a time.
   */
  freeBytesMin: 33_554_432,
  /**
   * Bytes that are looked through for damage when a store is opened: of LevelDB the youngest tables, of SQLite all of a database that is no
   * larger. Default 256 MiB, a second or two.
   */
  checkedBytesMax: 268_435_456,
} as const

export type FileLimits = QueueLimits & { readonly [Name in keyof typeof ownFileLimits]: number }
