/** A page with stores that the tests call from outside. */
import type { Store, StoreIdentity } from '@joinery/sync'
import { openFormat5 } from '../../src/indexeddb/migrations/format-5.ts'
import { openReader } from '../../src/indexeddb/migrations/reader.ts'
import { openPageStore, type PageStoreOptions } from '../../src/indexeddb/store.ts'

/** Refusals keep their code on the way out. */
export type Answer<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly code: string; readonly message: string; readonly cause: string }

export interface OpenedStore {
  readonly handle: number
  readonly identity: StoreIdentity
}

const stores: Store[] = []

async function answer<T>(run: () => Promise<T>): Promise<Answer<T>> {
  try {
    return { ok: true, value: await run() }
  } catch (error) {
    const { message, code = 'no code', cause } = error as Error & { code?: string }
    return { ok: false, code, message, cause: String(cause) }
  }
}

async function open(options: PageStoreOptions): Promise<OpenedStore> {
  const store = (await openPageStore(options)) as Store
  return { handle: stores.push(store) - 1, identity: store.identity }
}

const storePage = {
  open: (options: PageStoreOptions) => answer(() => open(options)),
  call: (handle: number, method: keyof Store, parameters: readonly unknown[]) =>
    answer(async () => (stores[handle]![method] as (...all: unknown[]) => unknown)(...parameters)),
  lost: (handle: number) => stores[handle]!.lost!.then(({ code }) => code),
  /** Reads a database of an earlier format. */
  async read(name: string, format?: 5) {
    const reader = (await (format ? openFormat5 : openReader)(indexedDB, name, 60_000))!
    const { values, documents } = await reader.list()
    const contents = await Promise.all(documents.map(({ key }) => reader.content(key)))
    reader.close()
    return { values, contents }
  },
}

export type StorePage = typeof storePage

Object.assign(globalThis, { storePage })
