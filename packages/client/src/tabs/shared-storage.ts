/** A storage that all tabs of an origin read and write. None of them owns it. */
import { type Store, StoreError } from '@joinery/sync'
import type { JoinableTabs } from '../document/persistence.ts'
import type { StorageProvider } from '../local/storage-provider.ts'
import type { Bus } from './bus.ts'
import { watchTabs } from './left-edits.ts'
import { joinDocument, openLock } from './shared-document.ts'

export function sharedStorage(bus: Bus, openStore: () => Promise<Store>): StorageProvider {
  const tabs: JoinableTabs = {
    alone: async (scope, id) => (await bus.hold(openLock(scope, id), { ifAvailable: true })) ?? 'taken',
    lock: (name) => bus.hold(name),
    channel: (topic, listener) => bus.channel(topic, listener),
    join: (member) => joinDocument(bus, member),
    watch: (watcher) => watchTabs(bus, watcher),
    close: () => bus.close(),
  }
  return { open: () => orNothing(openStore()), tabs }
}

export function orNothing(opening: Promise<Store>): Promise<Store | undefined> {
  return opening.catch((error: unknown) => {
    // Continue without storage if it is unavailable or denied. Rethrow if the store is corrupt or another node's.
    if (error instanceof StoreError && error.code === 'STORE_IO') return undefined
    throw error
  })
}
