/**
 * Applications may erase a storage with `indexedDB.deleteDatabase(name)`. The database of that name is an anchor, with
 * which the store is deleted. Every page checks the anchor before it writes, so an erasure never takes what was written
 * after it.
 */

import { watchAnchor } from '@joinery/storage/internal/indexeddb-anchor'
import { format5Name } from '@joinery/storage/internal/indexeddb-existing'
import { withTimeout } from '@joinery/storage/internal/indexeddb-timeout'
import {
  openPageStore,
  type PageStore,
  type PageStoreOptions,
  pageDatabaseName,
} from '@joinery/storage/internal/page-store'
import type { Store } from '@joinery/sync'
import type { Bus } from '../tabs/bus.ts'
import { removeKeys } from './local-write-ahead.ts'
import { earlierKeys } from './migrations/keys.ts'

export const ANCHOR_NAME = 'client/anchor'

interface AnchoredPage {
  readonly name: string
  readonly factory: IDBFactory
  readonly answerMsMax: number
  /** Undefined without Web Locks. */
  readonly bus: Bus | undefined
}

/** An open store, and the page around it. */
export interface StoreInPage extends AnchoredPage {
  /** Undefined without Web Locks. */
  readonly locks: LockManager | undefined
  readonly store: Store
  /** Aborted when the store is closed or lost. */
  readonly signal: AbortSignal
}

/** @param creates whether a store that has no anchor gets one. */
export async function openAnchored(
  options: PageStoreOptions,
  page: AnchoredPage,
  creates: boolean,
): Promise<PageStore> {
  const { name, factory, answerMsMax, bus } = page
  let isErased = false
  const erase = (): void => {
    isErased = true
    removeKeys(name)
    for (const key of earlierKeys(name)) localStorage.removeItem(key)
    for (const nameOf of [format5Name, pageDatabaseName]) factory.deleteDatabase(nameOf(name))
  }
  const release = await bus?.hold('anchor')
  let store: PageStore | undefined
  try {
    store = await openPageStore(options)
    const known = await store.value(ANCHOR_NAME)
    if (!known && !creates) return store
    const id = await withTimeout(answerMsMax, watchAnchor(factory, name, erase)).catch(() => {
      // Without a readable anchor nothing proves a deletion, so the store is kept and later takes any anchor.
      return undefined
    })
    if (known && id && known !== id) erase()
    else if (known !== id) await store.setValue(ANCHOR_NAME, id)
    if (!isErased) return store
  } catch (error) {
    await store?.close()
    if (!isErased) throw error
  } finally {
    release?.()
  }
  return openAnchored(options, page, creates)
}
