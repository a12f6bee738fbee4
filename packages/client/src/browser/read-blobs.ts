/**
 * Chromium counts a deleted IndexedDB blob against the quota until every handle to it has been garbage-collected. On an
 * idle page that can take a long time, and there is no API for closing a blob.
 */

/** An allocation large enough to trigger garbage collection. The memory is reserved, but never touched. */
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
      // Ignore allocation failures: the attempt has already triggered garbage collection.
    }
  }
}
