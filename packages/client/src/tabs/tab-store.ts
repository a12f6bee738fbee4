/**
 * One store for all tabs of an origin. The storage tab opens it and serves calls from the others. When that tab closes,
 * its successor opens the store. Unanswered calls are then retried if idempotent, and fail otherwise.
 */

import { systemHost } from '@joinery/http-client/common'
import { withTimeout } from '@joinery/storage/indexeddb/timeout'
import { boundValue, type Store, StoreError, type StoreErrorCode, setBoundValue } from '@joinery/sync'
import { randomName } from '../client/host.ts'
import { defaultLiveLimits } from '../client/limits.ts'
import { EPOCH_NAME } from '../local/records.ts'
import { storageWaitMs } from '../local/retry.ts'
import { type Bus, STORAGE_FORMAT } from './bus.ts'
import type { EarlierTabs } from './earlier-tabs.ts'
import { LeaderElection } from './leader-election.ts'

const methods = ['head', 'log', 'snapshot', 'value', 'values', 'setValue', 'commit', 'compact', 'documents'] as const
/** Idempotent methods, which are safe to retry. */
const repeatable: ReadonlySet<string> = new Set(methods.filter((name) => name !== 'commit' && name !== 'compact'))

type Method = (typeof methods)[number]

/** The subset of `Store` that a client uses. */
export type SharedStore = Pick<Store, Method | 'identity' | 'lost' | 'close'>

interface Failure {
  readonly code: StoreErrorCode
  readonly message: string
}

/** The storage tab's announcement: the open store, or why opening failed. Earlier releases omit `format`. */
type News = { readonly storeId: string } | { readonly failure: Failure; readonly format?: number }

interface Call {
  readonly call: number
  readonly storeId: string
  readonly method: Method
  readonly args: readonly unknown[]
}

type Answer = { readonly call: number } & ({ readonly value: unknown } | { readonly failure: Failure })

interface Waiting extends Call {
  readonly resolve: (value: unknown) => void
  readonly reject: (error: StoreError) => void
}

const TOPIC = 'store'

export interface TabStoreOptions {
  readonly bus: Bus
  /** Opens the store once the previous storage tab has closed it. */
  readonly openStore: () => Promise<Store>
  /** Called with the tab that holds the store and the connection, or with undefined for this tab. */
  readonly onLeader: (leader: string | undefined) => void
  /** Timeout for responses from another tab. */
  readonly answerMsMax: number
  readonly earlier?: EarlierTabs | undefined
}

export class TabStore {
  readonly #options: TabStoreOptions
  readonly #election: LeaderElection
  #local: Store | undefined
  #leader: string | undefined
  #news: News | undefined
  #onNews: (() => void)[] = []
  readonly #waiting = new Map<number, Waiting>()
  /** Pending calls that a storage tab rejected because it was closing. */
  readonly #refused = new Set<number>()
  #calls = 0
  /** Whether any tab has had the store open since this tab started. If so, edits may be waiting to be written. */
  #isNeeded = false
  #closed = false

  constructor(options: TabStoreOptions) {
    this.#options = options
    const { bus, onLeader, earlier } = options
    bus.on<Call | Answer>(TOPIC, (said, from) => {
      if ('method' in said) void this.#serve(said, from)
      else this.#answered(said)
    })
    this.#election = new LeaderElection({
      bus,
      topic: TOPIC,
      onLead: () => void this.#lead(),
      mustYield: earlier?.mustYield,
      onLeader: (leader, news: News) => {
        if (earlier !== undefined && isLockedOut(news)) return earlier.displace(leader)
        this.#leader = leader
        this.#tell(news)
        this.#askAgain()
        // Without a store, each tab works independently.
        onLeader('failure' in news ? undefined : leader)
      },
    })
  }

  /** Returns a proxy for the shared store. Rejects if the store cannot be opened. */
  async open(): Promise<Store> {
    const news = await this.#firstNews()
    if ('failure' in news) throw refusalOf(news.failure)
    const { storeId } = news
    const calls = methods.map((method) => [method, (...args: unknown[]) => this.#call(storeId, method, args)])
    return {
      ...(Object.fromEntries(calls) as Pick<Store, Method> as Store),
      // If the store may have lost data, the tab that opened it has already started a new epoch.
      identity: { storeId, continuous: true },
      lost: this.#whenAnother(storeId),
      close: () => this.close(),
    }
  }

  /** Waits for the storage tab's announcement and checks that the tab responds. Rejects on timeout. */
  async #firstNews(): Promise<News> {
    const { answerMsMax, onLeader } = this.#options
    const asked = async (): Promise<News> => {
      while (this.#news === undefined) await new Promise<void>((resolve) => this.#onNews.push(resolve))
      if ('storeId' in this.#news) await this.#call(this.#news.storeId, 'value', [EPOCH_NAME])
      return this.#news
    }
    const answer = asked()
    try {
      return await withTimeout(answerMsMax, answer)
    } catch (error) {
      // This tab is opening the store itself, which has its own timeout.
      if (this.#election.leads && this.#news === undefined) return answer
      onLeader(undefined)
      throw error
    }
  }

  async #whenAnother(storeId: string): Promise<StoreError> {
    for (;;) {
      if (this.#news !== undefined && 'storeId' in this.#news && this.#news.storeId !== storeId) return gone()
      await new Promise<void>((resolve) => this.#onNews.push(resolve))
    }
  }

  /** Opens the store as the storage tab. `failures` counts the previous failed attempts. */
  async #lead(failures = 0): Promise<void> {
    const { openStore, onLeader } = this.#options
    if (this.#closed) return
    try {
      const store = await openStore()
      await begun(store)
      if (this.#closed) return await store.close()
      this.#local = store
      void store.lost?.then(() => {
        if (!this.#closed) void this.#lead()
      })
      this.#announce({ storeId: store.identity.storeId })
    } catch (error) {
      const failure = failureOf(error)
      // The failure may be temporary, so retry with backoff.
      if (this.#isNeeded || failure.code === 'STORE_IO') {
        this.#local = undefined
        systemHost.setTimer(storageWaitMs(defaultLiveLimits, failures), () => void this.#lead(failures + 1))
      }
      // If the store worked before, announce a failure only after a retry has also failed.
      if (!this.#isNeeded || failures > 0) this.#announce({ failure, format: STORAGE_FORMAT })
    }
    this.#leader = undefined
    onLeader(undefined)
    this.#askAgain()
  }

  #announce(news: News): void {
    this.#tell(news)
    this.#election.announce(news)
  }

  #tell(news: News): void {
    this.#news = news
    this.#isNeeded ||= 'storeId' in news
    for (const run of this.#onNews.splice(0)) run()
  }

  #call(storeId: string, method: Method, args: readonly unknown[]): Promise<unknown> {
    if (this.#closed) return Promise.reject(new StoreError('STORE_CLOSED', 'the store was closed'))
    return new Promise((resolve, reject) => {
      this.#calls += 1
      this.#ask({ call: this.#calls, storeId, method, args, resolve, reject })
    })
  }

  #ask(waiting: Waiting): void {
    const { call, storeId, method, args, resolve, reject } = waiting
    if (this.#local !== undefined) {
      this.#run(storeId, method, args).then(resolve, reject)
      return
    }
    if (this.#news !== undefined && 'failure' in this.#news) {
      reject(refusalOf(this.#news.failure))
      return
    }
    this.#waiting.set(call, waiting)
    if (this.#leader !== undefined) this.#options.bus.post(TOPIC, { call, storeId, method, args }, this.#leader)
  }

  /** Retries or rejects the pending calls after the storage tab has changed. */
  #askAgain(): void {
    const waiting = [...this.#waiting.values()]
    this.#waiting.clear()
    for (const each of waiting) {
      if (this.#refused.delete(each.call) || repeatable.has(each.method)) this.#ask(each)
      else each.reject(new StoreError('STORE_UNKNOWN', 'the tab that owned the store was closed'))
    }
  }

  async #run(storeId: string, method: Method, args: readonly unknown[]): Promise<unknown> {
    const store = this.#local
    if (store?.identity.storeId !== storeId) throw gone()
    return (store[method] as (...all: readonly unknown[]) => Promise<unknown>)(...args)
  }

  async #serve({ call, storeId, method, args }: Call, from: string): Promise<void> {
    if (this.#local === undefined) return
    const answer = await this.#run(storeId, method, args).then(
      (value): Answer => ({ call, value }),
      (error: unknown): Answer => ({ call, failure: failureOf(error) }),
    )
    this.#options.bus.post(TOPIC, answer, from)
  }

  #answered(answer: Answer): void {
    const waiting = this.#waiting.get(answer.call)
    // The call was not executed, so it is resent to the next storage tab.
    if ('failure' in answer && answer.failure.code === 'STORE_CLOSED') {
      this.#refused.add(answer.call)
      return
    }
    this.#waiting.delete(answer.call)
    if ('failure' in answer) waiting?.reject(refusalOf(answer.failure))
    else waiting?.resolve(answer.value)
  }

  /** Closes the store and lets another tab take over. */
  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    await this.#local?.close()
    this.#election.leave()
    this.#options.bus.close()
  }
}

/** Whether the storage tab runs an earlier release and failed on a database format that this tab may support. */
function isLockedOut(news: News): boolean {
  return 'failure' in news && news.failure.code === 'STORE_FORMAT' && (news.format ?? 0) < STORAGE_FORMAT
}

/** Assigns the store a random epoch id if it has none. Must run before any tab reads from the store. */
async function begun(store: Store): Promise<void> {
  try {
    if ((await boundValue(store, EPOCH_NAME)) === undefined) await setBoundValue(store, EPOCH_NAME, randomName())
  } catch (error) {
    // Close the store so that it can be opened again.
    await store.close().catch(() => {
      // Ignore close errors, so that the original error is rethrown below.
    })
    throw error
  }
}

/** Reduces an error to its code and message, so that it can be posted to other tabs. */
function failureOf(error: unknown): Failure {
  const { code, message } = error instanceof StoreError ? error : new StoreError('STORE_IO', String(error))
  return { code, message }
}

function refusalOf({ code, message }: Failure): StoreError {
  return new StoreError(code, message)
}

function gone(): StoreError {
  return new StoreError('STORE_GONE', 'the storage was deleted and recreated')
}
