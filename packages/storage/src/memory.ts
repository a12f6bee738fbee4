/**
 * A complete in-memory `Store`, for tests, simulations and hosts that need no persistence.
 *
 * The data lives in a `MemoryMedium`, which survives `close`. Pass the same medium to a second store to simulate a
 * restart without using files.
 */
import type { Store } from '@joinery/sync'
import { StoreError } from '@joinery/sync/internal/store'
import { newStoreId, platformRandom, type RandomBytes } from './common/random.ts'
import { Medium } from './memory/medium.ts'
import { storeOn } from './memory/store.ts'

export type { RandomBytes }

/** An opaque handle to in-memory data that outlives a store. */
export type MemoryMedium = {
  /** Keeps other objects from being passed as a medium. */
  readonly brand: 'MemoryMedium'
}

const media = new WeakMap<MemoryMedium, Medium>()

/** Options for opening a store in memory. */
export interface MemoryStoreOptions {
  /** Pass the same medium again to reopen its data. Default: a new medium that is discarded with the store. */
  readonly medium?: MemoryMedium
  /** The source of randomness for the store id. Default: `crypto.getRandomValues`. */
  readonly random?: RandomBytes
}

/** Creates empty in-memory storage that successive stores can open. */
export function memoryMedium(): MemoryMedium {
  const handle: MemoryMedium = { brand: 'MemoryMedium' }
  media.set(handle, new Medium())
  return handle
}

/** Opens a store in memory. Throws `STORE_LOCKED` if another open store uses the same `MemoryMedium`. */
export function memoryStore(options: MemoryStoreOptions = {}): Store {
  const medium = media.get(options.medium ?? memoryMedium())!
  if (medium.open) throw new StoreError('STORE_LOCKED', 'this MemoryMedium is already in use by another store')
  const continuous = medium.storeId !== undefined
  medium.storeId ??= newStoreId(options.random ?? platformRandom)
  return storeOn(medium, { storeId: medium.storeId, continuous })
}
