import type { MemoryPressure } from '@joinery/sync'

/** Memory pressure that a test applies by hand. */
export class ManualPressure implements MemoryPressure {
  readonly caches = new Set<(fraction: number) => void>()

  subscribe(evict: (fraction: number) => void): () => void {
    this.caches.add(evict)
    return () => void this.caches.delete(evict)
  }

  evict(fraction = 1): void {
    for (const evict of this.caches) evict(fraction)
  }
}
