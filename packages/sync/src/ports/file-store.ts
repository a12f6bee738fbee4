/**
 * The storage interface for file content: named blobs ("pieces"), each small enough to fit in memory. Adapters do not
 * interpret pieces, so they need only a few small methods.
 *
 * Every adapter is tested against this contract (`@joinery/storage/testing`):
 *
 * - **Atomic.** A piece is stored completely or not at all, even if the process is killed.
 * - **Durable.** `write` resolves only when the piece would survive the process being killed.
 * - **Shared.** Several servers may use the same pieces concurrently.
 */

export interface StoredPiece {
  /** A slash-separated path of at most 200 characters. Segments contain lowercase letters, digits, `.` and `-`. */
  readonly name: string
  /** The size of the piece. */
  readonly bytes: number
  /** Time of writing in Unix milliseconds, according to the storage backend's clock. */
  readonly writtenMs: number
}

/**
 * Stores the content of files as named blobs, called pieces. Writes must be atomic and durable, and several servers may
 * use the same pieces concurrently.
 */
export interface FileStore {
  /** Creates the storage location if it is missing, as the first write would. Writers call this before reading. */
  prepare?(): Promise<void>
  /** Returns whether the storage location is a link, whose target would be shared by copies of the store. */
  isLink?(): Promise<boolean>
  /** Stores a piece, replacing any with the same name. */
  write(name: string, bytes: Uint8Array): Promise<void>
  /** Reads a whole piece. Resolves to undefined if it does not exist. */
  read(name: string): Promise<Uint8Array | undefined>
  /** Removes pieces. Names that do not exist are ignored. */
  remove(names: readonly string[]): Promise<void>
  /**
   * Lists the pieces under a folder recursively. Pieces of one folder are consecutive, in byte order of their names.
   * @param folder whole segments, ending with a slash; empty for all pieces.
   */
  list(folder: string): AsyncIterable<StoredPiece>
  /** Releases the adapter's resources without deleting any piece. */
  close(): Promise<void>
}
