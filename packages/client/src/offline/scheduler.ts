/** Decides when to refresh: on each connection, after changes and on request, in one tab at a time. */
import { ClientError } from '@joinery/http-client/common'
import { Watched } from '../common/listeners.ts'
import { type ClientContext, ofPresentPerson } from '../document/context.ts'
import { Catalog } from './catalog.ts'
import type { RefreshOptions } from './copies.ts'
import { Listings } from './listing.ts'
import { Refresh } from './refresh.ts'
import { requireStorage } from './stored-copy.ts'
import { totalsOf } from './totals.ts'
import type { OfflineStatus } from './types.ts'
import { abortable } from './watchdog.ts'

type SchedulerOptions = Omit<RefreshOptions, 'catalog' | 'signal'>

/** `routine`: nothing but time has passed since the last refresh. */
type Cause = 'request' | 'event' | 'routine'

const INITIAL: OfflineStatus = { isRefreshing: false, documents: 0, bytes: 0, error: undefined }

/** Changes on the server start at most this many refreshes per `refreshMs`. */
const REFRESHES_MAX = 10

export const closedError = (): ClientError => new ClientError('CLIENT_CLOSED', 'keepOffline() was closed')

export class Scheduler {
  #status = INITIAL
  readonly status: Watched<OfflineStatus> = new Watched(() => this.#status)
  #isClosed = false
  readonly #options: SchedulerOptions
  /** Callers that are waiting for a refresh that has not begun. */
  readonly #waiting: ((error: Error | undefined) => void)[] = []
  #connection = new AbortController()
  /** Aborted once the initial count is obsolete. */
  #counting = new AbortController()
  #session: string | undefined
  #turn: ClientContext['turn']
  #running: Promise<void> | undefined
  #cancelTimer: (() => void) | undefined
  #failures = 0
  readonly #listings: Listings
  /** Whether the server has reported a change since the last refresh began. */
  #hasNews = false
  #endedAtMs = 0
  /** The end of the last complete refresh that this tab knows of. */
  #completedAtMs: number | undefined

  constructor(options: SchedulerOptions) {
    this.#options = options
    this.#turn = options.context.turn
    this.#listings = new Listings(options.settings, () => {
      this.#hasNews = true
      if (!this.#running) this.#startLater()
    })
    void this.#count()
  }

  /** Called when the connection or the user may have changed. */
  touch(): void {
    const { session, turn } = this.#options.context
    const current = session.online ? session.welcome?.session : undefined
    if (current === this.#session && turn === this.#turn) return
    if (current === undefined || turn !== this.#turn) this.#listings.close()
    if (turn !== this.#turn) {
      this.report(INITIAL)
      void this.#count()
    }
    this.#turn = turn
    this.#session = current
    this.#connection.abort()
    this.#connection = new AbortController()
    this.#start()
  }

  /** Calls `done` after a refresh that begins after this call. */
  request(done: (error: Error | undefined) => void = () => {}): void {
    if (this.#isClosed) done(closedError())
    else this.#waiting.push(done)
    this.#start()
  }

  report(changes: Partial<OfflineStatus>): void {
    this.#status = { ...this.#status, ...changes }
    this.status.touch()
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#counting.abort()
    this.#cancelTimer?.()
    this.#connection.abort()
    this.#listings.close()
    await this.#running
    for (const done of this.#waiting.splice(0)) done(closedError())
  }

  /** Reports what the user already has on the device, since a refresh requires a connection. */
  async #count(): Promise<void> {
    this.#counting.abort()
    this.#counting = new AbortController()
    const { signal } = this.#counting
    try {
      // The storage records the last user.
      const { store } = await requireStorage(this.#options.context)
      const context = ofPresentPerson(this.#options.context)
      const catalog = new Catalog(store, context.scope)
      await catalog.load()
      const totals = await totalsOf({ ...this.#options, context, catalog, signal })
      if (!signal.aborted) this.report(totals)
    } catch (error) {
      if (!signal.aborted) this.report({ error: error as Error })
    }
  }

  #start(cause: Cause = 'event'): void {
    this.#cancelTimer?.()
    if (!this.#isClosed && this.#session !== undefined) this.#running ??= this.#run(this.#connection.signal, cause)
  }

  async #run(signal: AbortSignal, cause: Cause): Promise<void> {
    const waiting = this.#waiting.splice(0)
    this.#hasNews = false
    this.report({ isRefreshing: true })
    let failure: Error | undefined
    const outcome = await this.#refreshLocked(signal, waiting.length > 0 ? 'request' : cause).catch((error: Error) => {
      failure = error
      return { error }
    })
    this.#running = undefined
    this.#endedAtMs = this.#options.context.host.nowMs()
    if (!signal.aborted) this.#failures = outcome.error ? this.#failures + 1 : 0
    this.report({ ...(!signal.aborted && outcome), isRefreshing: false })
    if (signal.aborted) this.#waiting.push(...waiting)
    else for (const done of waiting) done(failure)
    if (signal.aborted || this.#waiting.length > 0) this.#start()
    else this.#startLater()
  }

  /** Without news, a refresh only renews pins and learns from openings: its listing is already in memory. */
  #startLater(): void {
    const { context, settings } = this.#options
    const { refreshMs, retryMsMin } = settings.limits
    const retryMs = this.#failures > 0 ? retryMsMin * 2 ** (this.#failures - 1) : refreshMs
    const delayMs = Math.min(retryMs, this.#hasNews ? refreshMs / REFRESHES_MAX : refreshMs)
    const passedMs = Math.abs(context.host.nowMs() - this.#endedAtMs)
    this.#cancelTimer?.()
    const cause = this.#hasNews ? 'event' : 'routine'
    this.#cancelTimer = context.host.setTimer(Math.max(0, delayMs - passedMs), () => this.#start(cause))
  }

  async #refreshLocked(signal: AbortSignal, cause: Cause): Promise<Partial<OfflineStatus>> {
    const context = ofPresentPerson(this.#options.context)
    const { store } = await abortable(requireStorage(context), signal)
    const lock = Promise.resolve(context.tabs?.lock?.(`offline/${context.scope}`))
    try {
      await abortable(lock, signal)
      const catalog = new Catalog(store, context.scope)
      await catalog.load()
      signal.throwIfAborted()
      const options = { ...this.#options, context, catalog, signal }
      const { completed } = catalog.summary
      const isDoneByOtherTab = cause === 'routine' && completed && completed.atMs !== this.#completedAtMs
      const list = () => abortable(this.#listings.read(context, catalog, cause === 'request'), signal)
      const error = isDoneByOtherTab ? undefined : await new Refresh(options).run(await list())
      this.#completedAtMs = catalog.summary.completed?.atMs
      const totals = await totalsOf(options)
      if (!signal.aborted) this.#counting.abort()
      return { ...totals, error }
    } finally {
      lock
        .then((unlock) => unlock?.())
        .catch(() => {
          // The lock was not acquired, which is reported above.
        })
    }
  }
}
