/** A store with `forget`. It is separate from `adapterStore`, so that the IndexedDB bundle does not include it. */
import type { DocumentKey, Store } from '@joinery/sync'
import type { Adapter, Answer, Transaction, Write } from './adapter.ts'
import { AdapterStore } from './adapter-store.ts'
import { type AdapterStoreOptions, StoreCalls } from './store-calls.ts'

export interface ForgettingAdapter<Source, T extends Transaction> extends Adapter<Source, T> {
  /** Returns the write that removes these documents. */
  forgetting(keys: readonly DocumentKey[]): Answer<Write<T>>
}

export function forgettingStore<Source, T extends Transaction>(
  adapter: ForgettingAdapter<Source, T>,
  options: AdapterStoreOptions,
): Store {
  const calls = new StoreCalls(adapter, options)
  const forget = (keys: readonly DocumentKey[]): Promise<void> =>
    calls.run(async () => calls.submit<void>(0, await calls.attempt(() => adapter.forgetting(keys))))
  return Object.assign(new AdapterStore(adapter, options, calls), { forget })
}
