/** Tells a host to free memory. The host evicts cached documents, and reloads them from its store when needed. */
export interface MemoryPressure {
  /**
   * Registers a cache, and returns a function that removes it. Call `evict` from a timer, never from a callback of the
   * host, with the fraction of the cache to free: above 0, and at most 1.
   */
  subscribe(evict: (fraction: number) => void): () => void
}
