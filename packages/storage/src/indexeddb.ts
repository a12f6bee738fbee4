/**
 * A store in IndexedDB, the database of browsers: in pages and in workers.
 *
 * One page of the origin owns the store. Commits that arrive while a transaction is under way share the next one, and each
 * resolves after that transaction was flushed. `DESIGN.md` has the layout, and says what happens when the browser runs out of
 * room or the user deletes the data.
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
 * Opens the store. Refused with `STORE_LOCKED` while another page has it open, `STORE_FORMAT` when the database is something else,
 * has lost a part of itself or has another format, `STORE_FULL`, and `STORE_IO`, also where the platform has no IndexedDB.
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
