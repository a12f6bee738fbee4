/** The store that `browserStorage` loads: like `openIndexedDbStore`, but with only the methods that clients use. */
import { BasicStore } from '../common/basic-store.ts'
import { StoreCalls } from '../common/store-calls.ts'
import { versionFor } from './database.ts'
import { type IndexedDbStore, type IndexedDbStoreOptions, openWith } from './open.ts'

export { versionFor }

type Basic = Pick<IndexedDbStore, keyof BasicStore<never, never, never> | 'persisted' | 'lost'>

export function openBasicStore(options: IndexedDbStoreOptions): Promise<Basic> {
  return openWith(options, (adapter, queue) => new BasicStore(adapter.identity, new StoreCalls(adapter, queue)))
}
