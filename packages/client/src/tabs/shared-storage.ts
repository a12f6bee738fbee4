/** Storage shared by an origin's tabs. One tab owns the store and the connection until it closes and is replaced. */
import type { FieldSpecs } from '@joinery/core'
import { type Store, StoreError } from '@joinery/sync'
import type { StorageProvider } from '../client/storage-provider.ts'
import type { Bus } from './bus.ts'
import type { EarlierTabs } from './earlier-tabs.ts'
import { topicOf } from './tab-locks.ts'
import { TabReplica, type TabReplicaOptions } from './tab-replica.ts'
import { TabSockets } from './tab-socket.ts'
import { TabStore } from './tab-store.ts'

/**
 * @param openStore opens the store once the previous storage tab has closed it.
 * @param answerMsMax timeout for responses from another tab.
 */
export function sharedStorage(
  bus: Bus,
  openStore: () => Promise<Store>,
  answerMsMax: number,
  earlier?: EarlierTabs,
): StorageProvider {
  const sockets = new TabSockets(bus)
  const store = new TabStore({ bus, openStore, answerMsMax, earlier, onLeader: (leader) => sockets.moved(leader) })
  return {
    open: () => orNothing(store.open()),
    close: () => store.close(),
    tabs: {
      shareSocket: (open, nowMs) => sockets.share(open, nowMs),
      onOnline(listener) {
        bus.on('online', listener)
        return () => bus.post('online', {})
      },
      async alone(tenant, id) {
        const topic = topicOf(tenant, id)
        const isFree = await bus.isFree(`early/${topic}`)
        return (isFree && (await bus.hold(`seat/${topic}`, { ifAvailable: true }))) || 'taken'
      },
      lock: (name) => bus.holdWhileOpen(name),
      replica: <S extends FieldSpecs>(options: unknown) => new TabReplica(bus, options as TabReplicaOptions<S>),
    },
  }
}

export async function orNothing(opening: Promise<Store>): Promise<Store | undefined> {
  try {
    return await opening
  } catch (error) {
    // Continue without storage if it is unavailable or denied. Rethrow if the store is corrupt or another node's.
    if (error instanceof StoreError && error.code === 'STORE_IO') return undefined
    throw error
  }
}
