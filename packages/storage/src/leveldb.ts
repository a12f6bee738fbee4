/**
 * A store in a LevelDB directory.
 *
 * One process owns the directory. Commits from the same event loop turn share a batch and resolve once it is flushed,
 * without blocking the event loop. `leveldb/DESIGN.md` describes the key layout and how a restored backup is detected.
 */
import { join } from 'node:path'
import type { Store } from '@joinery/sync'
import type { DiskSpace } from './common/disk-space.ts'
import { openAsOwner } from './common/owner-socket.ts'
import type { RandomBytes } from './common/random.ts'
import type { LevelLimits } from './leveldb/limits.ts'
import { DATABASE, openStore } from './leveldb/open.ts'
import { type LevelStoreOptions, storeOver } from './leveldb/store.ts'

export type { DiskSpace, LevelLimits, LevelStoreOptions, RandomBytes }

/**
 * Opens the store. Rejects with `STORE_LOCKED` if the directory is in use, `STORE_FORMAT` if it is not a store or has
 * another format, or `STORE_IO`.
 */
export function levelStore(options: LevelStoreOptions): Promise<Store> {
  return openAsOwner(join(options.path, DATABASE, 'LOCK'), () => storeOver(openStore, options))
}
