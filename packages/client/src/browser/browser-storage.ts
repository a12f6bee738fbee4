/** Browser storage, shared by all tabs of an application. */
import type { IndexedDbStoreOptions } from '@joinery/storage/indexeddb'
import { openPageStore } from '@joinery/storage/internal/page-store'
import type { Store } from '@joinery/sync'
import type { StorageProvider } from '../client/storage-provider.ts'
import { Bus, type TabsPlatform } from '../tabs/bus.ts'
import { whenPutAside } from '../tabs/page-locks.ts'
import { orNothing, sharedStorage } from '../tabs/shared-storage.ts'
import { tabShelf } from '../tabs/tab-shelf.ts'
import { tabsPlatform } from '../tabs/tabs-platform.ts'
import { pageWriteAhead } from './page-write-ahead.ts'

export type { TabsPlatform }

/** Options of `browserStorage`. */
export interface BrowserStorageOptions extends Pick<IndexedDbStoreOptions, 'limits' | 'persist' | 'compress'> {
  /** Name of the database within the origin; it is created when missing. */
  readonly name: string
  /** Overrides browser APIs. Defaults to the browser's globals. */
  readonly platform?: IndexedDbStoreOptions['platform'] & Partial<TabsPlatform>
}

/**
 * Stores documents in IndexedDB, with one client per tab. All tabs share the storage, and each has its own connection.
 *
 * If the browser denies storage, documents are kept in memory, as reported by `client.status.storage`. Without Web
 * Locks only one tab works; documents in other tabs fail with `CLIENT_STORAGE_LOCKED`.
 */
export function browserStorage(options: BrowserStorageOptions): StorageProvider {
  const { name, platform } = options
  const shared = tabsPlatform(platform)
  if (shared === undefined) {
    return { name, open: () => orNothing(openIndexedDb(options)), writeAhead: pageWriteAhead(name, async () => true) }
  }
  const bus = new Bus(name, shared)
  whenPutAside(() => bus.close())
  return {
    ...sharedStorage(bus, () => openIndexedDb(options)),
    name,
    shelf: tabShelf(name),
    writeAhead: pageWriteAhead(name, (actor) => bus.isFree(`actor/${actor}`)),
  }
}

async function openIndexedDb(options: BrowserStorageOptions): Promise<Store> {
  return (await openPageStore(options)) as unknown as Store
}
