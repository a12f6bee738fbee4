/** A computer with a browser, in one process. Its pages can be left or crash at any moment, and its power can fail. */
import { BroadcastChannel } from 'node:worker_threads'
import { defineSchema, list } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { type Store, StoreError } from '@joinery/sync'
import { vi } from 'vitest'
import { localWriteAhead } from '../../src/browser/local-write-ahead.ts'
import { randomName } from '../../src/common/host.ts'
import { type Client, type ClientOptions, createClient, type Host, type OpenDoc } from '../../src/index.ts'
import { type DocRecord, readRecord, recordName } from '../../src/local/records.ts'
import { openSocket } from '../../src/node.ts'
import { Bus, type TabsPlatform } from '../../src/tabs/bus.ts'
import { sharedStorage } from '../../src/tabs/shared-storage.ts'
import { LocalStorage } from '../support/local-storage.ts'
import { webLocks } from '../support/locks.ts'

export const schema = defineSchema({ items: list<string>() })
export type ListDoc = OpenDoc<typeof schema.fields>

export interface Page {
  readonly client: Client
  readonly doc: ListDoc
  /** From now on nothing that the page does has an effect. */
  crash(): void
}

/** A shared promise would keep every crashed page in memory. */
const never = () => new Promise<never>(() => {})

export class Computer {
  readonly pages = new Set<Page>()
  readonly localStorage = new LocalStorage()
  readonly disk = memoryStore()
  /** Each write awaits this before and after it takes effect. */
  onWrite: () => unknown = () => {}
  /** While set, only deletions succeed. */
  isFull = false
  readonly #name = randomName()
  readonly #locks = webLocks()
  readonly #onHide = new Set<() => void>()
  readonly #options: { readonly url: string; readonly id: string; readonly markDelayMs: number }

  /** Stubs globals, which the test has to restore. */
  constructor(url: string, id: string, markDelayMs: number) {
    this.#options = { url, id, markDelayMs }
    vi.stubGlobal('addEventListener', (type: string, run: () => void) => type === 'pagehide' && this.#onHide.add(run))
  }

  async open(): Promise<Page> {
    const { url, id, markDelayMs } = this.#options
    const life = new AbortController()
    const locks = this.#locks
    const request = (...args: Parameters<LockManager['request']>) =>
      life.signal.aborted
        ? never()
        : locks.request(...args).catch((error) => (life.signal.aborted ? never() : Promise.reject(error)))
    const bus = new Bus(this.#name, { locks: { request }, BroadcastChannel } as unknown as TabsPlatform)
    vi.stubGlobal('localStorage', this.#localStorageOf(life.signal))
    const storage = {
      ...sharedStorage(bus, async () => this.#storeOf(life.signal)),
      writeAhead: localWriteAhead(this.#name, (actor) => bus.isFree(`actor/${actor}`)),
    }
    const limits = {
      markDelayMs,
      journalEntriesMax: 64,
      connectRetryMsMin: 5,
      connectRetryMsMax: 20,
      storageRetryMsMin: 2,
      storageRetryMsMax: 9,
    }
    const client = createClient({
      url,
      tenant: 'acme',
      nodeId: 'anna',
      storage,
      limits,
      ...platformOf(life.signal),
    })
    const page: Page = {
      client,
      doc: client.open(id, schema),
      crash: () => {
        this.pages.delete(page)
        life.abort()
        bus.close()
      },
    }
    this.pages.add(page)
    await page.doc.ready
    return page
  }

  async record(): Promise<DocRecord> {
    return readRecord((await this.disk.value(recordName('acme', this.#options.id))) as string)
  }

  /** Leaves all pages. Writes under way are aborted, as the IndexedDB store does. */
  leave(): void {
    for (const run of this.#onHide) run()
    this.#onHide.clear()
    this.crash()
  }

  crash(): void {
    for (const page of this.pages) page.crash()
  }

  /** Loses all of `localStorage`, which browsers do not flush. */
  cutPower(): void {
    this.crash()
    for (const key of Object.keys(this.localStorage)) this.localStorage.removeItem(key)
  }

  #localStorageOf(life: AbortSignal): LocalStorage {
    const change = (run: () => void): true => {
      if (!life.aborted) run()
      return true
    }
    return new Proxy(this.localStorage, {
      set: (items, key: string, text) => {
        return change(() => items.setItem(key, text))
      },
      deleteProperty: (items, key: string) => change(() => items.removeItem(key)),
    })
  }

  #storeOf(life: AbortSignal): Store {
    const call = async (name: string, args: unknown[], run: () => unknown): Promise<unknown> => {
      const isWrite = ['commit', 'setValue', 'compact'].includes(name)
      if (isWrite) await this.onWrite()
      if (life.aborted) return never()
      const isDeletion = name === 'setValue' && args[1] === undefined
      if (this.isFull && isWrite && !isDeletion) throw new StoreError('STORE_FULL', 'quota exceeded')
      const result = name === 'close' ? undefined : await run()
      if (isWrite) await this.onWrite()
      return life.aborted ? never() : result
    }
    return new Proxy(this.disk, {
      get(disk, name: string) {
        if (name === 'identity') return { ...disk.identity, continuous: true }
        const value: unknown = Reflect.get(disk, name)
        return typeof value === 'function'
          ? (...args: unknown[]) => call(name, args, () => value.apply(disk, args))
          : value
      },
    })
  }
}

/** Timers and sockets that end with a page. */
function platformOf(life: AbortSignal): Partial<ClientOptions> {
  const ends = new Set<() => void>()
  life.addEventListener('abort', () => {
    for (const end of ends) end()
  })
  const setTimer: Host['setTimer'] = (ms, run) => {
    const timer = setTimeout(run, ms).unref()
    const cancel = () => clearTimeout(timer)
    // A pending timer would keep the whole page in memory.
    if (life.aborted) cancel()
    ends.add(cancel)
    return cancel
  }
  return {
    host: { nowMs: Date.now, random: Math.random, setTimer },
    openSocket(url) {
      const socket = openSocket(url)
      if (life.aborted) socket.close()
      ends.add(() => socket.close())
      return socket
    },
  }
}
