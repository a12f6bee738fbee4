/** Browser storage, shared by all tabs of an application. */
import { ClientError } from '@joinery/http-client/common'
import type { IndexedDbStoreOptions } from '@joinery/storage/indexeddb'
import { ANSWER_MS_MAX, withTimeout } from '@joinery/storage/indexeddb/timeout'
import { hasDatabase } from '@joinery/storage/internal/indexeddb-existing'
import { openPageStore } from '@joinery/storage/internal/page-store'
import { type Store, StoreError } from '@joinery/sync'
import type { StorageProvider } from '../client/storage-provider.ts'
import { NODES_PREFIX } from '../local/records.ts'
import { Bus, type TabsPlatform } from '../tabs/bus.ts'
import { whenPutAside } from '../tabs/page-locks.ts'
import { orNothing, sharedStorage } from '../tabs/shared-storage.ts'
import { tabShelf } from '../tabs/tab-shelf.ts'
import { tabsPlatform } from '../tabs/tabs-platform.ts'
import { keysIn, localTexts } from './local-write-ahead.ts'
import { pageWriteAhead } from './page-write-ahead.ts'
import { becomeSoleTab } from './sole-tab.ts'

/** Options of `browserStorage`. */
export interface BrowserStorageOptions extends Pick<IndexedDbStoreOptions, 'limits' | 'persist'> {
  /** Name of the storage within the origin. Its database, `joinery-pages:NAME`, is created when missing. */
  readonly name: string
  /** Compresses the snapshots that this page stores. Ignored without `CompressionStream`. Default `false`. */
  readonly compress?: boolean
  /** Overrides browser APIs. Defaults to the browser's globals. */
  readonly platform?: IndexedDbStoreOptions['platform'] & Partial<TabsPlatform>
}

/** An open store, and the page around it. */
export interface StoreInPage {
  readonly name: string
  readonly store: Store
  readonly factory: IDBFactory
  readonly answerMsMax: number
  /** Both are undefined without Web Locks. */
  readonly shared: TabsPlatform | undefined
  readonly bus: Bus | undefined
  /** Aborted when the store is closed or lost. */
  readonly signal: AbortSignal
}

/**
 * Stores documents in IndexedDB, like `browserStorage` of `joinery/client/browser`, but without the code that imports
 * the data of Joinery 0.3 and earlier. If the browser has only such data, documents fail with `CLIENT_STORAGE`.
 */
export function pageStorage(options: BrowserStorageOptions): StorageProvider {
  return storageWith(options, async (page) => {
    if (!(await hasEarlierData(page))) return
    throw new ClientError(
      'CLIENT_STORAGE',
      'found data of Joinery 0.3 or earlier: use browserStorage of joinery/client/browser',
    )
  })
}

export async function hasEarlierData({ name, factory, answerMsMax }: StoreInPage): Promise<boolean> {
  const texts = localTexts()
  return (
    !!(texts && keysIn(texts, `joinery-edits:${name}/[`)[0]) || withTimeout(answerMsMax, hasDatabase(factory, name))
  )
}

/** @param upgrade deals with the data of earlier releases. It must succeed once before the store is used. */
export function storageWith(
  options: BrowserStorageOptions,
  upgrade: (page: StoreInPage) => Promise<void>,
): StorageProvider {
  const { name, platform, limits } = options
  const answerMsMax = limits?.answerMsMax ?? ANSWER_MS_MAX
  const shared = tabsPlatform(platform)
  const bus = shared && new Bus(name, shared)

  async function open(): Promise<Store> {
    const opened = await openPageStore(options)
    const life = new AbortController()
    const close = () => opened.close().then(() => life.abort())
    const store = { ...opened, close } as Store
    const page = {
      name,
      store,
      factory: platform?.indexedDB ?? indexedDB,
      answerMsMax,
      shared,
      bus,
      signal: life.signal,
    }
    void store.lost?.then(close)
    try {
      const [nodes] = await Promise.all([
        store.values(NODES_PREFIX),
        bus ? requireLocks(bus, answerMsMax) : becomeSoleTab(page),
      ])
      if (nodes.length === 0) await upgrade(page)
      else await withTimeout(answerMsMax, upgrade(page)).catch(console.warn)
      return store
    } catch (error) {
      await close()
      throw error
    }
  }

  if (!bus) return { name, open: () => orNothing(open()), writeAhead: pageWriteAhead(name, async () => true) }
  whenPutAside(() => bus.close())
  return {
    ...sharedStorage(bus, open),
    name,
    shelf: tabShelf(name),
    writeAhead: pageWriteAhead(name, (actor) => bus.isFree(`actor/${actor}`)),
  }
}

function requireLocks(bus: Bus, answerMsMax: number): Promise<unknown> {
  return withTimeout(answerMsMax, bus.isFree('probe')).catch((cause: unknown) => {
    throw new StoreError('STORE_IO', 'the browser grants no locks', { cause })
  })
}
