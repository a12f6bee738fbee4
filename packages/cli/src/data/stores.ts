/** Opening and closing the stores that a command moves data between. */
import { parseStoreUrl, type StoreUrl } from '@joinery/storage/url'
import type { Store } from '@joinery/sync'
import { UsageError } from '../failure.ts'

/** Parses a store URL. Rejects in-memory stores, which would be lost when the command exits. */
export function lastingStore(text: string): StoreUrl {
  const url = parseStoreUrl(text)
  if (url.kind !== 'memory') return url
  throw new UsageError(
    'an in-memory store would be lost when the command exits',
    'Specify the address of a store on disk or in a database.',
  )
}

/** Opens the stores, passes them to `run`, and closes them even if `run` throws. */
export async function withStores<T>(
  open: readonly (() => Promise<Store>)[],
  run: (...stores: Store[]) => Promise<T>,
): Promise<T> {
  const stores: Store[] = []
  try {
    for (const one of open) stores.push(await one())
    return await run(...stores)
  } finally {
    for (const store of stores.reverse()) await store.close()
  }
}
