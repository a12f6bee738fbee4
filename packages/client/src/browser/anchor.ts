/**
 * Up to 0.3, an application could erase the storage with `indexedDB.deleteDatabase(name)`. To keep that working, the
 * database of that name remains as an anchor, and the page store is deleted with it. Every page checks the anchor
 * before it writes, so an erasure never takes what was written after it.
 */
import { withTimeout } from '@joinery/storage/indexeddb/timeout'
import { watchAnchor } from '@joinery/storage/internal/indexeddb-anchor'
import {
  openPageStore,
  type PageStore,
  type PageStoreOptions,
  pageDatabaseName,
} from '@joinery/storage/internal/page-store'
import type { Bus } from '../tabs/bus.ts'
import { removeKeys } from './local-write-ahead.ts'

const NAME = 'client/anchor'

export interface AnchoredPage {
  readonly name: string
  readonly factory: IDBFactory
  readonly answerMsMax: number
  /** Undefined without Web Locks. */
  readonly bus: Bus | undefined
}

export async function openAnchored(options: PageStoreOptions, page: AnchoredPage): Promise<PageStore> {
  const { name, factory, answerMsMax, bus } = page
  let isErased = false
  const erase = (): void => {
    isErased = true
    removeKeys(name)
    factory.deleteDatabase(pageDatabaseName(name))
  }
  const release = await bus?.hold('anchor')
  let store: PageStore | undefined
  try {
    const id = await withTimeout(answerMsMax, watchAnchor(factory, name, erase)).catch(() => {
      // Without a readable anchor nothing proves a deletion, so the store is kept and later takes any anchor.
      return undefined
    })
    store = await openPageStore(options)
    const known = await store.value(NAME)
    if (known && id && known !== id) erase()
    else if (known !== id) await store.setValue(NAME, id)
    if (!isErased) return store
  } catch (error) {
    await store?.close()
    if (!isErased) throw error
  } finally {
    release?.()
  }
  return openAnchored(options, page)
}
