/**
 * One store for all tabs of an origin: the storage tab has it open, the others call it there. When the storage tab goes the next one
 * opens the store. Calls without an answer are made again, or fail where they must not be made twice.
 */

import { systemHost } from '@joinery/http-client/common'
import { withTimeout } from '@joinery/storage/indexeddb/timeout'
import { boundValue, type Store, StoreError, type StoreErrorCode, setBoundValue } from '@joinery/sync'
import { randomName } from '../host.ts'
import { defaultLiveLimits } from '../limits.ts'
import { EPOCH_NAME } from '../local/records.ts'
import { storageWaitMs } from '../local/retry.ts'
import { type Bus, STORAGE_FORMAT } from './bus.ts'
import type { EarlierTabs } from './earlier-tabs.ts'
import { LeaderElection } from './leader-election.ts'

const methods = ['head', 'log', 'snapshot', 'value', 'values', 'setValue', 'commit', 'compact', 'documents'] as const
/** Methods that may be called twice. */
const repeatable: ReadonlySet<string> = new Set(methods.filter((name) => name !== 'commit' && name !== 'compact'))

type Method = (typeof methods)[number]

/** All that a client needs of a store. */
export type SharedStore = Pick<Store, Method | 'identity' | 'lost' | 'close'>

interface Failure {
  readonly code: StoreErrorCode
  readonly message: string
}

/** What the storage tab says: which store is open, or why none is. Earlier releases do not name their format. */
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
  /** Opens the store, once the tab before has closed it. */
  readonly openStore: () => Promise<Store>
  /** Tells which tab has the store, and with it the connection; undefined: this one. */
  readonly onLeader: (leader: string | undefined) => void
  /** How long another tab may take to answer. */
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
  /** Of these, those that a tab has refused because it was about to end. */
  readonly #refused = new Set<number>()
  #calls = 0
  /** Whether any tab had a store since this one began: then edits may wait for it. */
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
        // Without a store each tab works by itself.
        onLeader('failure' in news ? undefined : leader)
      },
    })
  }

  /** The store that is open now. Rejects with the reason if it cannot be opened. */
  async open(): Promise<Store> {
    const news = await this.#firstNews()
    if ('failure' in news) throw refusalOf(news.failure)
    const { storeId } = news
    const calls = methods.map((method) => [method, (...args: unknown[]) => this.#call(storeId, method, args)])
    return {
      ...(Object.fromEntries(calls) as Pick<Store, Method> as Store),
      // The tab that opened it has begun another epoch where it is not.
      identity: { storeId, continuous: true },
      lost: this.#whenAnother(storeId),
      close: () => this.close(),
    }
  }

  /** The announcement of the storage tab, once that answers. Rejects when it hangs. */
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
      // This tab is opening the store, and knows itself when to give up.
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

  /** @param failures how often it was tried before. */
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
      // It may work later.
      if (this.#isNeeded || failure.code === 'STORE_IO') {
        this.#local = undefined
        systemHost.setTimer(storageWaitMs(defaultLiveLimits, failures), () => void this.#lead(failures + 1))
      }
      // A failure that passes at once is not announced.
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

  /** Another tab has the store now. */
  #askAgain(): void {
    const waiting = [...this.#waiting.values()]
    this.#waiting.clear()
    for (const each of waiting) {
      if (this.#refused.delete(each.call) || repeatable.has(each.method)) this.#ask(each)
      else each.reject(new StoreError('STORE_UNKNOWN', 'the tab that had the store is gone'))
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
    // The call was not made; the next storage tab gets it.
    if ('failure' in answer && answer.failure.code === 'STORE_CLOSED') {
      this.#refused.add(answer.call)
      return
    }
    this.#waiting.delete(answer.call)
    if ('failure' in answer) waiting?.reject(refusalOf(answer.failure))
    else waiting?.resolve(answer.value)
  }

  /** Another tab opens it then. */
  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    await this.#local?.close()
    this.#election.leave()
    this.#options.bus.close()
  }
}

/** Whether the storage tab is of an earlier release and cannot read the database, which this tab may be able to. */
function isLockedOut(news: News): boolean {
  return 'failure' in news && news.failure.code === 'STORE_FORMAT' && (news.format ?? 0) < STORAGE_FORMAT
}

/** Gives the store an epoch, before any tab reads it. */
async function begun(store: Store): Promise<void> {
  try {
    if ((await boundValue(store, EPOCH_NAME)) === undefined) await setBoundValue(store, EPOCH_NAME, randomName())
  } catch (error) {
    // Else it could not be opened again.
    await store.close().catch(() => {
      // The error that is thrown below is the cause.
    })
    throw error
  }
}

/** A failure in the form in which other tabs get it: only codes and texts arrive there. */
function failureOf(error: unknown): Failure {
  const { code, message } = error instanceof StoreError ? error : new StoreError('STORE_IO', String(error))
  return { code, message }
}

function refusalOf({ code, message }: Failure): StoreError {
  return new StoreError(code, message)
}

function gone(): StoreError {
  return new StoreError('STORE_GONE', 'the storage was taken away, and another is in its place')
}
