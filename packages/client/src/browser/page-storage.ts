/** Browser storage, shared by all tabs of an application. */
import { refuse } from '@joinery/http-client/common'
import type { IndexedDbStoreOptions } from '@joinery/storage/indexeddb'
import { ANSWER_MS_MAX, withTimeout } from '@joinery/storage/indexeddb/timeout'
import { hasValues } from '@joinery/storage/internal/indexeddb-existing'
import { type Store, StoreError } from '@joinery/sync'
import { NODES_PREFIX } from '../local/records.ts'
import type { StorageProvider } from '../local/storage-provider.ts'
import { Bus, type TabsPlatform } from '../tabs/bus.ts'
import { whenPutAside } from '../tabs/page-locks.ts'
import { orNothing, sharedStorage } from '../tabs/shared-storage.ts'
import { tabShelf } from '../tabs/tab-shelf.ts'
import { tabsPlatform } from '../tabs/tabs-platform.ts'
import { type AnchoredPage, openAnchored } from './anchor.ts'
import { keysIn, localTexts, localWriteAhead } from './local-write-ahead.ts'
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

interface Page extends AnchoredPage {
  /** Undefined without Web Locks. */
  readonly shared: TabsPlatform | undefined
}

/** An open store, and the page around it. */
export interface StoreInPage extends Page {
  readonly store: Store
  /** Aborted when the store is closed or lost. */
  readonly signal: AbortSignal
}

/** What distinguishes `browserStorage` from `pageStorage`. */
interface StorageParts {
  /** Deals with the data of earlier releases. It must succeed once before the store is used. */
  upgrade(page: StoreInPage): Promise<void>
  writeAhead(...args: Parameters<typeof localWriteAhead>): StorageProvider['writeAhead']
}

/**
 * Stores documents in IndexedDB, like `browserStorage` of `joinery/client/browser`, with less code. It commits each
 * edit before sending it, and cannot import the data of Joinery 0.3 and earlier. If the browser has only such data,
 * documents fail with `CLIENT_STORAGE`.
 */
export function pageStorage(options: BrowserStorageOptions): StorageProvider {
  return storageWith(options, { upgrade: refuseEarlierData, writeAhead: localWriteAhead })
}

async function refuseEarlierData(page: Page): Promise<void> {
  if (await hasEarlierData(page))
    refuse('CLIENT_STORAGE', 'found data of Joinery 0.3 or earlier: use browserStorage of joinery/client/browser')
}

export async function hasEarlierData({ name, factory, answerMsMax }: Page): Promise<boolean> {
  const texts = localTexts()
  return !!(texts && keysIn(texts, `joinery-edits:${name}/[`)[0]) || withTimeout(answerMsMax, hasValues(factory, name))
}

export function storageWith(options: BrowserStorageOptions, { upgrade, writeAhead }: StorageParts): StorageProvider {
  const { name, platform, limits } = options
  const answerMsMax = limits?.answerMsMax ?? ANSWER_MS_MAX
  const shared = tabsPlatform(platform)
  const bus = shared && new Bus(name, shared)

  async function requirePlatform(): Promise<IDBFactory> {
    try {
      if (bus) await withTimeout(answerMsMax, bus.isFree('probe'))
      return platform?.indexedDB ?? indexedDB
    } catch (cause) {
      throw new StoreError('STORE_IO', 'the browser denies locks or IndexedDB', { cause })
    }
  }

  async function open(): Promise<Store> {
    const around = { name, answerMsMax, shared, bus, factory: await requirePlatform() }
    const opened = await openAnchored(options, around)
    const life = new AbortController()
    const close = () => opened.close().then(() => life.abort())
    const store = { ...opened, close } as Store
    const page = { ...around, store, signal: life.signal }
    void store.lost?.then(close)
    try {
      if (!bus) await becomeSoleTab(page)
      if ((await store.values(NODES_PREFIX)).length === 0) await upgrade(page)
      else await withTimeout(answerMsMax, upgrade(page)).catch(console.warn)
      return store
    } catch (error) {
      await close()
      throw error
    }
  }

  if (!bus) return { name, open: () => orNothing(open()), writeAhead: writeAhead(name, async () => true) }
  whenPutAside(() => bus.close())
  return {
    ...sharedStorage(bus, open),
    name,
    shelf: tabShelf(name),
    writeAhead: writeAhead(name, (actor) => bus.isFree(`actor/${actor}`)),
  }
}
