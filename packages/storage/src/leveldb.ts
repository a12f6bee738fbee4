/**
 * A store in one directory of LevelDB.
 *
 * One process owns the directory. Commits that arrive in one turn share a batch, and each resolves after that batch was
 * flushed; the event loop goes on meanwhile. `DESIGN.md` has the layout of the keys and says how a restored backup is noticed.
 */
import type { Store } from '@joinery/sync'
import type { DiskSpace } from './common/disk-space.ts'
import type { RandomBytes } from './common/random.ts'
import type { LevelLimits } from './leveldb/limits.ts'
import { openStore } from './leveldb/open.ts'
import { type LevelStoreOptions, storeOver } from './leveldb/store.ts'

export type { DiskSpace, LevelLimits, LevelStoreOptions, RandomBytes }

/**
 * Opens the store. Refused with `STORE_LOCKED` while another store has the directory open, `STORE_FORMAT` when the directory is
 * something else or of another format, `STORE_IO`.
 */
export function levelStore(options: LevelStoreOptions): Promise<Store> {
  return storeOver(openStore, options)
}
