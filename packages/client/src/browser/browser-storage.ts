/** Browser storage, shared by all tabs of an application. */
import { format5Name, hasValues } from '@joinery/storage/internal/indexeddb-existing'
import { ANSWER_MS_MAX, withTimeout } from '@joinery/storage/internal/indexeddb-timeout'
import type { PageStoreOptions } from '@joinery/storage/internal/page-store'
import { type Store, StoreError } from '@joinery/sync'
import { loadLater } from '../common/load-later.ts'
import { NODES_PREFIX } from '../local/records.ts'
import type { StorageProvider } from '../local/storage-provider.ts'
import { Bus, type TabsPlatform } from '../tabs/bus.ts'
import { whenPutAside } from '../tabs/page-locks.ts'
import { orNothing, sharedStorage } from '../tabs/shared-storage.ts'
import { clearShelf, tabShelf } from '../tabs/tab-shelf.ts'
import { tabsPlatform } from '../tabs/tabs-platform.ts'
import { openAnchored, type StoreInPage } from './anchor.ts'
import { storedDeviceId } from './device-id.ts'
import { localWriteAhead } from './local-write-ahead.ts'
import { besideKeys, earlierKeys } from './migrations/keys.ts'
import { becomeSoleTab } from './sole-tab.ts'

/** Every client holds this lock in shared mode, and closes when it gets a message on the channel of the same name. */
export const CLIENTS = 'clients'

/** Options of `browserStorage`. */
export interface BrowserStorageOptions extends PageStoreOptions {
  /** Overrides browser APIs. Defaults to the browser's globals. */
  readonly platform?: NonNullable<PageStoreOptions['platform']> & Partial<TabsPlatform>
}

/**
 * Stores documents in IndexedDB, as a client in a browser does by default under the name of its tenant. Each client
 * needs its own call. All tabs share the storage, and each has its own connection.
 *
 * If the browser denies storage, documents are kept in memory, as reported by `client.status.storage`. Without Web
 * Locks only one tab works; documents in other tabs fail with `CLIENT_STORAGE_LOCKED`.
 */
export function browserStorage(options: BrowserStorageOptions): StorageProvider {
  return storageOf(options, true)
}

/**
 * Returns the storage of a page that has named none. It creates no anchor, since the application may want the name of
 * its tenant for a database of its own.
 */
export function defaultStorage(tenant: string): StorageProvider | undefined {
  return 'indexedDB' in globalThis ? storageOf({ name: tenant }, false) : undefined
}

function storageOf(options: BrowserStorageOptions, createsAnchor: boolean): StorageProvider {
  const { name, platform, limits } = options
  const answerMsMax = limits?.answerMsMax ?? ANSWER_MS_MAX
  const shared = tabsPlatform(platform)
  const bus = shared && new Bus(name, shared)
  let joined: Promise<unknown> | undefined
  // A service worker may be unable to load chunks. It works without earlier data until a page has imported that,
  // unless it needs the device's id from there.
  let isImportOptional = 'ServiceWorkerGlobalScope' in globalThis

  async function requirePlatform(): Promise<IDBFactory> {
    try {
      joined ??= bus?.hold(CLIENTS, { mode: 'shared' })
      if (joined) await withTimeout(answerMsMax, joined)
      return platform?.indexedDB ?? indexedDB
    } catch (cause) {
      throw new StoreError('STORE_IO', 'the browser denies locks or IndexedDB', { cause })
    }
  }

  async function open(): Promise<Store> {
    const around = { name, answerMsMax, bus, factory: await requirePlatform() }
    const opened = await openAnchored(options, around, createsAnchor)
    const life = new AbortController()
    const close = () => opened.close().then(() => life.abort())
    const store = { ...opened, close } as Store
    const page = { ...around, store, locks: shared?.locks, signal: life.signal }
    void store.lost?.then(close)
    try {
      if (!bus) await becomeSoleTab(page)
      const isUsable = isImportOptional || (await store.values(NODES_PREFIX)).length > 0
      await (isUsable ? withTimeout(answerMsMax, migrate(page)).catch(console.warn) : migrate(page))
      return store
    } catch (error) {
      await close()
      throw error
    }
  }

  function readDeviceId(): string | undefined {
    isImportOptional = false
    return storedDeviceId.read()
  }

  const common = { name, deviceId: { ...storedDeviceId, read: readDeviceId } }
  if (!bus) return { ...common, open: () => orNothing(open()), writeAhead: localWriteAhead(name, async () => true) }
  whenPutAside(() => bus.close())
  return {
    ...common,
    ...sharedStorage(bus, open),
    shelf: tabShelf(name),
    writeAhead: localWriteAhead(name, (actor) => bus.isFree(`actor/${actor}`)),
    onErase: (close) => void bus.channel(CLIENTS, () => void close().then(() => clearShelf(name))),
  }
}

/** Imports the data of earlier releases. Its code is loaded only if there is any. */
async function migrate(page: StoreInPage): Promise<void> {
  const { name, factory, answerMsMax } = page
  const found = Promise.all([name, format5Name(name)].map((each) => hasValues(factory, each)))
  if (!(await withTimeout(answerMsMax, found)).includes(true) && earlierKeys(name).length + besideKeys().length === 0)
    return
  const { importEarlier } = await loadLater(() => import('./migrations/import-earlier.ts'))
  await importEarlier(page)
}
