/** The tabs of a browser on one origin, in one process: clients that share a storage. */

import { BroadcastChannel } from 'node:worker_threads'
import { type MemoryMedium, memoryMedium, memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { localWriteAhead } from '../../src/browser/local-write-ahead.ts'
import { randomName } from '../../src/common/host.ts'
import type { Client, ClientOptions } from '../../src/index.ts'
import { Bus, type TabsPlatform } from '../../src/tabs/bus.ts'
import { sharedStorage } from '../../src/tabs/shared-storage.ts'
import { discard } from '../support/discard.ts'
import { webLocks } from '../support/locks.ts'
import { open } from './support.ts'

export interface TabOptions extends Partial<ClientOptions> {
  /** Opens the storage for this tab. */
  readonly openStore?: () => Promise<Store>
  /** While this returns false, the browser offers the tab no storage. */
  readonly hasStorage?: () => boolean
  /** Keeps edits in `localStorage` until they are written, as pages do. The test has to provide that global. */
  readonly writesAhead?: boolean
  /** While this returns true, the messages of other tabs are lost. */
  readonly misses?: () => boolean
}

export interface Origin {
  readonly medium: MemoryMedium
  /** Opens the shared store for one tab. Tests may replace its methods. */
  store(): Store
  openTab(options?: TabOptions): Client
  close(): Promise<void>
}

const METHODS = ['head', 'log', 'snapshot', 'value', 'values', 'setValue', 'commit', 'compact'] as const

function channelThat(misses: TabOptions['misses']): typeof BroadcastChannel {
  return class extends BroadcastChannel {
    constructor(name: string) {
      super(name)
      this.addEventListener('message', (event) => {
        if (misses?.()) event.stopImmediatePropagation()
      })
    }
  }
}

export function newOrigin(url = closedUrl): Origin {
  const name = randomName()
  const locks = webLocks()
  const medium = memoryMedium()
  const tabs: Client[] = []
  const users = new Set<object>()
  let shared: Store
  function store(): Store {
    if (users.size === 0) shared = memoryStore({ medium })
    const own = {
      ...Object.fromEntries(METHODS.map((method) => [method, shared[method].bind(shared)])),
      identity: { ...shared.identity, continuous: true },
      close: async () => void (users.delete(own) && users.size === 0 && (await shared.close())),
    }
    users.add(own)
    return own as unknown as Store
  }
  return {
    medium,
    store,
    openTab({ openStore = async () => store(), hasStorage, writesAhead, misses, ...options } = {}) {
      const bus = new Bus(name, { locks, BroadcastChannel: channelThat(misses) } as unknown as TabsPlatform)
      const shared = sharedStorage(bus, openStore)
      const storage = {
        ...shared,
        ...(hasStorage && { open: async () => (hasStorage() ? shared.open() : undefined) }),
        writeAhead: writesAhead ? localWriteAhead(name, (actor) => bus.isFree(`actor/${actor}`)) : undefined,
      }
      const limits = { storageRetryMsMin: 10, storageRetryMsMax: 40, ...options.limits }
      const tab = open(url, 'anna', { storage, ...options, limits })
      tabs.push(tab)
      return tab
    },
    async close() {
      await Promise.all(tabs.splice(0).map(discard))
    },
  }
}
