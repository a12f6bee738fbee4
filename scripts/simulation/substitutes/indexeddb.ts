/** Replaces the IndexedDB adapters. In a simulated page, the global `indexedDB` is the device's disk. */
import type { Store } from '@joinery/sync'
import { readStored } from '../../../packages/client/src/local/stored-log.ts'
import type { StoreListing, StoreReader } from '../../../packages/storage/src/indexeddb/reader.ts'
import { DamageableStore } from '../runtime/damageable-store.ts'
import type { Disk } from '../runtime/disk.ts'

const METHODS = [
  'identity',
  'close',
  'head',
  'log',
  'snapshot',
  'value',
  'values',
  'setValue',
  'commit',
  'compact',
] as const
const ALL = { limit: 1_000 }

const disk = () => indexedDB as unknown as Disk
const openEarlier = () => disk().open(undefined, disk().earlier)

export const valuesInOrigin = async () => []
export const watchAnchor = async () => 'anchor'
export const pageDatabaseName = (name: string) => name
export const hasValues = async () => disk().earlier !== undefined

export async function openPageStore(): Promise<object> {
  const store = disk().open()
  return Object.fromEntries(METHODS.map((name) => [name, store[name]]))
}

export async function openReader(): Promise<StoreReader | undefined> {
  const { earlier } = disk()
  if (earlier === undefined) return undefined
  const delayed = openEarlier()
  return {
    list: () => delayed.value('').then(() => list(earlier)),
    async content(key) {
      const stored = await readStored(delayed, key)
      return stored?.head.deleted === false ? { head: stored.head, ...stored.content } : undefined
    },
    close() {},
    async clear() {
      await delayed.value('')
      disk().earlier = undefined
    },
  }
}

async function list(store: Store): Promise<StoreListing> {
  const pages = await Promise.all((await store.tenants(ALL)).items.map((tenant) => store.documents(tenant, ALL)))
  return {
    storeId: store.identity.storeId,
    values: await store.values(''),
    documents: pages.flatMap(({ items }) => items),
  }
}

// The rest is for the released client.

export const versionFor = () => 0
export const openExisting = async () => undefined
export const readIndexedDb = async <Result>(_: unknown, read: (store: Store) => Result) =>
  disk().earlier && read(openEarlier())

/** Waits for the owner's lock. It need not keep it: the tab's own locks already prevent a removal. */
export async function openBasicStore({ name }: { readonly name: string }): Promise<Store> {
  await navigator.locks.request(`joinery:${name}`, {}, () => {})
  disk().earlier ??= new DamageableStore().store
  return openEarlier()
}
