/** The tabs of a browser on one origin, in one process: clients that share a storage and a connection. */
import { BroadcastChannel } from 'node:worker_threads'
import { type MemoryMedium, memoryMedium, memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { pageWriteAhead } from '../../src/browser/page-write-ahead.ts'
import { randomName } from '../../src/client/host.ts'
import type { Client, ClientOptions } from '../../src/index.ts'
import { Bus, type TabsPlatform } from '../../src/tabs/bus.ts'
import { sharedStorage } from '../../src/tabs/shared-storage.ts'
import { webLocks } from '../support/locks.ts'
import { open } from './support.ts'

export interface TabOptions extends Partial<ClientOptions> {
  /** Opens the storage for this tab. */
  readonly openStore?: () => Promise<Store>
  /** While this returns false, the browser offers the tab no storage. */
  readonly hasStorage?: () => boolean
  /** Keeps edits in `localStorage` until they are written, as pages do. The test has to provide that global. */
  readonly writesAhead?: boolean
  /** Whether a message of another tab is lost. */
  readonly misses?: (body: { readonly is?: string }) => boolean
}

export interface Origin {
  readonly medium: MemoryMedium
  openTab(options?: TabOptions): Client
  close(): Promise<void>
}

function channelThat(misses: TabOptions['misses']): typeof BroadcastChannel {
  return class extends BroadcastChannel {
    constructor(name: string) {
      super(name)
      this.addEventListener('message', (event) => {
        if (misses?.((event as MessageEvent).data.body)) event.stopImmediatePropagation()
      })
    }
  }
}

export function newOrigin(url = closedUrl): Origin {
  const name = randomName()
  const locks = webLocks()
  const medium = memoryMedium()
  const tabs: Client[] = []
  return {
    medium,
    openTab({ openStore = async () => memoryStore({ medium }), hasStorage, writesAhead, misses, ...options } = {}) {
      const bus = new Bus(name, { locks, BroadcastChannel: channelThat(misses) } as unknown as TabsPlatform)
      const shared = sharedStorage(bus, openStore, 30_000)
      const storage = {
        ...shared,
        ...(hasStorage && { open: async () => (hasStorage() ? shared.open() : undefined) }),
        writeAhead: writesAhead ? pageWriteAhead(name, (actor) => bus.isFree(`actor/${actor}`)) : undefined,
      }
      const limits = { storageRetryMsMin: 10, storageRetryMsMax: 40, ...options.limits }
      const tab = open(url, 'anna', { storage, ...options, limits })
      tabs.push(tab)
      return tab
    },
    async close() {
      await Promise.all(tabs.splice(0).map((tab) => tab.close()))
    },
  }
}
