/** Browser storage, shared by all tabs of an application. */
import type { IndexedDbStoreOptions } from '@joinery/storage/indexeddb'
import { defaultIndexedDbLimits } from '@joinery/storage/indexeddb/limits'
import { afterRunning } from '@joinery/storage/indexeddb/timeout'
import { openBasicStore, versionFor } from '@joinery/storage/internal/basic-indexeddb'
import { type Store, StoreError } from '@joinery/sync'
import type { StorageProvider } from '../client/storage-provider.ts'
import { Bus, type TabsPlatform } from '../tabs/bus.ts'
import { earlierTabs, formatOf } from '../tabs/earlier-tabs.ts'
import { pageLocks, whenPutAside } from '../tabs/page-locks.ts'
import { orNothing, sharedStorage } from '../tabs/shared-storage.ts'
import { tabShelf } from '../tabs/tab-shelf.ts'
import type { SharedStore } from '../tabs/tab-store.ts'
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
 * Stores documents in IndexedDB, with one client per tab. All tabs share the storage and one connection. One tab owns
 * both; when that tab closes, another takes over.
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
  const own = pageLocks(shared.locks)
  const bus = new Bus(name, { ...shared, locks: own.locks })
  whenPutAside(() => {
    bus.close()
    own.letGo()
  })
  const { answerMsMax = defaultIndexedDbLimits.answerMsMax } = options.limits ?? {}
  const openStore = async (): Promise<Store> => {
    const waiting = new AbortController()
    const stop = afterRunning(answerMsMax, () => waiting.abort())
    const { signal } = waiting
    try {
      return await openIndexedDb({
        ...options,
        whenLocked: 'wait',
        signal,
        platform: { ...platform, locks: own.locks },
      })
    } catch (error) {
      if (!(error instanceof StoreError) || error.code !== 'STORE_LOCKED') throw error
      // Report a retryable error: the tab that owned the storage has closed, so its lock will be free soon.
      throw new StoreError('STORE_IO', error.message, { cause: error })
    } finally {
      stop()
    }
  }
  const wouldUpgrade = async () => (await formatOf(platform?.indexedDB ?? indexedDB, name)) < versionFor(options)
  const earlier = earlierTabs(bus, wouldUpgrade, answerMsMax)
  return {
    ...sharedStorage(bus, openStore, answerMsMax, earlier),
    name,
    shelf: tabShelf(name),
    writeAhead: pageWriteAhead(name, (actor) => bus.isFree(`actor/${actor}`)),
  }
}

/** Imported statically: by the time an old tab takes over the storage, a deployment may have removed its chunks. */
async function openIndexedDb(options: IndexedDbStoreOptions): Promise<Store> {
  const store: SharedStore = await openBasicStore(options)
  return store as Store
}
