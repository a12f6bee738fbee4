/**
 * An IndexedDB store for pages and workers.
 *
 * One page per origin owns the store. Commits that arrive during a transaction share the next one, and resolve once it
 * is flushed. `indexeddb/DESIGN.md` describes the layout, and what happens when the browser runs out of space or the
 * user deletes the data.
 */
import { adapterStore } from './common/adapter-store.ts'
import type { RandomBytes } from './common/random.ts'
import { defaultIndexedDbLimits, type IndexedDbLimits } from './indexeddb/limits.ts'
import { type IndexedDbStore, type IndexedDbStoreOptions, openWith } from './indexeddb/open.ts'
import type { IndexedDbPlatform } from './indexeddb/platform.ts'
import { indexedDbReads } from './indexeddb/reads.ts'
import { afterRunning, withTimeout } from './indexeddb/timeout.ts'
import { purgeReceipts } from './indexeddb/transaction.ts'

export type { IndexedDbLimits, IndexedDbPlatform, IndexedDbStore, IndexedDbStoreOptions, RandomBytes }
export { afterRunning, defaultIndexedDbLimits, withTimeout }

/**
 * Opens the store. Rejects with `STORE_LOCKED` if another page has it open; `STORE_FORMAT` if the database is not a
 * store, is incomplete or has another format; `STORE_FULL`; or `STORE_IO`, including when IndexedDB is unavailable.
 */
export function openIndexedDbStore(options: IndexedDbStoreOptions): Promise<IndexedDbStore> {
  return openWith(options, (adapter, queue) =>
    adapterStore(
      {
        ...adapter,
        reads: indexedDbReads,
        purge: (nowMs, limit, submit) => submit({ run: (transaction) => purgeReceipts(transaction, nowMs, limit) }),
      },
      queue,
    ),
  )
}
