/**
 * A store in a single SQLite file.
 *
 * One process owns the file. Concurrent commits share a transaction and resolve once it is flushed. Flushing does not
 * block the event loop. `sqlite/DESIGN.md` explains why this is durable and how a restored backup is detected.
 */
import type { Store } from '@joinery/sync'
import type { DiskSpace } from './common/disk-space.ts'
import { openAsOwner } from './common/owner-socket.ts'
import type { RandomBytes } from './common/random.ts'
import { openDirectStore } from './sqlite/direct-store.ts'
import type { SqliteDriver } from './sqlite/driver.ts'
import { storeFailure } from './sqlite/failure.ts'
import { openJournaledStore } from './sqlite/journal/journaled-store.ts'
import type { SqliteLimits } from './sqlite/limits.ts'
import type { LogFile } from './sqlite/log-file.ts'
import type { SqliteStoreOptions } from './sqlite/options.ts'

export type { DiskSpace, LogFile, RandomBytes, SqliteDriver, SqliteLimits, SqliteStoreOptions }

/**
 * Opens the store. Rejects with `STORE_LOCKED` if the file is in use, `STORE_FORMAT` if it is not a store or has a
 * newer format, `STORE_ARGUMENT` or `STORE_IO`.
 */
export async function sqliteStore(options: SqliteStoreOptions): Promise<Store> {
  try {
    return await openAsOwner(options.path, async () =>
      options.journal === true ? await openJournaledStore(options) : (await openDirectStore(options)).store,
    )
  } catch (error) {
    throw storeFailure(error, `cannot open ${options.path}`)
  }
}
