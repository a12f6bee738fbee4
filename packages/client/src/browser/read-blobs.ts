/**
 * Chromium counts a blob of IndexedDB against the quota, also after its removal, until the garbage collector has found
 * every handle that was read. An idle page may not collect for a long time, and a blob cannot be closed.
 */

/** Enough to start a collection. The memory is reserved, but never touched. */
const PRESSURE_BYTES = 2 ** 28
const COLLECTION_MS = 200

export class ReadBlobs {
  #hasAny = false

  note(blob: Blob | undefined): Blob | undefined {
    this.#hasAny ||= blob !== undefined
    return blob
  }

  /** Provokes a garbage collection, so that removing a blob frees its quota immediately. */
  async release(): Promise<void> {
    if (!this.#hasAny) return
    this.#hasAny = false
    try {
      await new Promise((resolve) => setTimeout(resolve, COLLECTION_MS, new ArrayBuffer(PRESSURE_BYTES)))
    } catch {
      // The browser runs a garbage collection before it fails an allocation.
    }
  }
}
