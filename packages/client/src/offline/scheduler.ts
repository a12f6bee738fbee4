/** Decides when to refresh: on each connection, at intervals and on request, in one tab at a time. */
import { ClientError } from '@joinery/http-client/common'
import { type ClientContext, ofPresentPerson } from '../client/context.ts'
import { Watched } from '../client/listeners.ts'
import { Catalog } from './catalog.ts'
import type { RefreshOptions } from './copies.ts'
import { Refresh } from './refresh.ts'
import { requireStorage } from './stored-copy.ts'
import { totalsOf } from './totals.ts'
import type { OfflineStatus } from './types.ts'
import { abortable } from './watchdog.ts'

type SchedulerOptions = Omit<RefreshOptions, 'catalog' | 'signal'>

const INITIAL: OfflineStatus = { isRefreshing: false, documents: 0, bytes: 0, error: undefined }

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

  constructor(options: SchedulerOptions) {
    this.#options = options
    this.#turn = options.context.turn
    void this.#count()
  }

  /** Called when the connection or the user may have changed. */
  touch(): void {
    const { session, turn } = this.#options.context
    const current = session.online ? session.welcome?.session : undefined
    if (current === this.#session && turn === this.#turn) return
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

  #start(): void {
    this.#cancelTimer?.()
    if (!this.#isClosed && this.#session !== undefined) this.#running ??= this.#run(this.#connection.signal)
  }

  async #run(signal: AbortSignal): Promise<void> {
    const waiting = this.#waiting.splice(0)
    this.report({ isRefreshing: true })
    let failure: Error | undefined
    const outcome = await this.#refreshLocked(signal, waiting.length > 0).catch((error: Error) => {
      failure = error
      return { error }
    })
    this.#running = undefined
    this.report({ ...(!signal.aborted && outcome), isRefreshing: false })
    if (signal.aborted) this.#waiting.push(...waiting)
    else for (const done of waiting) done(failure)
    if (signal.aborted || this.#waiting.length > 0) this.#start()
    else this.#startLater(outcome.error !== undefined)
  }

  #startLater(hasFailed: boolean): void {
    const { context, settings } = this.#options
    const { refreshMs, retryMsMin } = settings.limits
    const delayMs = hasFailed ? Math.min(refreshMs, retryMsMin * 2 ** this.#failures) : refreshMs
    this.#failures = hasFailed ? this.#failures + 1 : 0
    this.#cancelTimer = context.host.setTimer(delayMs, () => this.#start())
  }

  async #refreshLocked(signal: AbortSignal, isRequested: boolean): Promise<Partial<OfflineStatus>> {
    const context = ofPresentPerson(this.#options.context)
    const { store } = await abortable(requireStorage(context), signal)
    const lock = Promise.resolve(context.tabs?.lock?.(`offline/${context.scope}`))
    try {
      await abortable(lock, signal)
      const catalog = new Catalog(store, context.scope)
      await catalog.load()
      const isDue = isRequested || !this.#isRecent(catalog)
      const options = { ...this.#options, context, catalog, signal }
      const error = isDue ? await new Refresh(options).run() : undefined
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

  /** Whether another tab has just refreshed over the same connection. */
  #isRecent({ summary: { completed } }: Catalog): boolean {
    const { context, settings } = this.#options
    if (!context.tabs || !completed || completed.session !== this.#session) return false
    return Math.abs(context.host.nowMs() - completed.atMs) < settings.limits.refreshMs / 2
  }
}
