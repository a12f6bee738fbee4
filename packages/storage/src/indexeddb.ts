/**
 * An IndexedDB store for pages and workers.
 *
 * One page per origin owns the store. Commits that arrive during a transaction share the next one, and resolve once it
 * is flushed. `indexeddb/DESIGN.md` describes the layout, and what happens when the browser runs out of space or the
 * user deletes the data.
 */
import type { RandomBytes } from './common/random.ts'
import { defaultIndexedDbLimits, type IndexedDbLimits } from './indexeddb/limits.ts'
import { type IndexedDbStore, type IndexedDbStoreOptions, openIndexedDbStore } from './indexeddb/open.ts'
import type { IndexedDbPlatform } from './indexeddb/platform.ts'
import { afterRunning, withTimeout } from './indexeddb/timeout.ts'

export type { IndexedDbLimits, IndexedDbPlatform, IndexedDbStore, IndexedDbStoreOptions, RandomBytes }
export { afterRunning, defaultIndexedDbLimits, openIndexedDbStore, withTimeout }
