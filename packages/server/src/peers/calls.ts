/**
 * Tracks pending calls to other servers. A server that is silent for a short time is considered hung. A busy server,
 * which is answering other calls or was recently slow, gets more time, since duplicating its work slows both servers.
 */
import type { Scheduler } from '@joinery/sync'
import type { PeerLimits } from './limits.ts'

/** Thrown if a call or its response exceeds the message size limit. Does not indicate a peer failure. */
export class TooLong extends Error {
  static readonly reason = 'the message is too long'

  constructor() {
    super(TooLong.reason)
  }
}

/** A server may be silent for this multiple of its average response time. */
const PATIENCE = 4
/** The weight of the latest sample in the moving average of response times. */
const LATEST = 1 / 8

export interface CallsOptions {
  readonly scheduler: Scheduler
  readonly limits: Pick<PeerLimits, 'answerMsMax' | 'busyMsMax'>
  /** Called when a call to a server times out. */
  readonly onLate: (server: string) => void
}

interface Pending {
  readonly server: string
  readonly sinceMs: number
  readonly resolve: (answer: unknown) => void
  readonly reject: (error: Error) => void
  cancel: () => void
}

export class Calls {
  readonly #options: CallsOptions
  readonly #pending = new Map<number, Pending>()
  /** When each server last sent something. */
  readonly #heardMs = new Map<string, number>()
  /** The moving average of each server's response time. */
  readonly #usualMs = new Map<string, number>()
  #last = 0

  constructor(options: CallsOptions) {
    this.#options = options
  }

  /** Starts a call and resolves to its response. `send` returns false if the message is too long. */
  begin(server: string, send: (call: number) => boolean): Promise<unknown> {
    this.#last += 1
    const call = this.#last
    return new Promise((resolve, reject) => {
      const { scheduler, limits } = this.#options
      const sinceMs = scheduler.nowMs()
      const pending: Pending = { server, sinceMs, resolve, reject, cancel: () => {} }
      this.#pending.set(call, pending)
      this.#check(call, pending, limits.answerMsMax)
      if (!send(call)) this.fail(call, TooLong.reason)
    })
  }

  #check(call: number, pending: Pending, inMs: number): void {
    const { scheduler, limits, onLate } = this.#options
    const { server, sinceMs } = pending
    const check = (): void => {
      if (!this.#pending.has(call)) return
      const nowMs = scheduler.nowMs()
      const silentMsMax = Math.max(limits.answerMsMax, PATIENCE * (this.#usualMs.get(server) ?? 0))
      const leftMs = Math.max(sinceMs, this.#heardMs.get(server) ?? 0) + silentMsMax - nowMs
      if (leftMs > 0 && nowMs - sinceMs < limits.busyMsMax) {
        this.#check(call, pending, leftMs)
        return
      }
      onLate(server)
      this.fail(call, 'the peer server did not respond in time')
    }
    // Defer the check so that responses already received are read first, in case this process was stalled.
    pending.cancel = scheduler.after(inMs, () => scheduler.soon(check))
  }

  heard(server: string): void {
    this.#heardMs.set(server, this.#options.scheduler.nowMs())
  }

  answered(call: number, answer: unknown): void {
    const pending = this.#end(call)
    if (pending === undefined) return
    const { server, sinceMs, resolve } = pending
    const usualMs = this.#usualMs.get(server) ?? 0
    this.#usualMs.set(server, usualMs + (this.#options.scheduler.nowMs() - sinceMs - usualMs) * LATEST)
    resolve(answer)
  }

  fail(call: number, reason: string): void {
    this.#end(call)?.reject(reason === TooLong.reason ? new TooLong() : new Error(reason))
  }

  /** Fails all pending calls to a server after its connection has closed. */
  lost(server: string): void {
    this.#heardMs.delete(server)
    this.#usualMs.delete(server)
    for (const [call, pending] of [...this.#pending])
      if (pending.server === server) this.fail(call, 'the connection to the peer server was closed')
  }

  #end(call: number): Pending | undefined {
    const pending = this.#pending.get(call)
    this.#pending.delete(call)
    pending?.cancel()
    return pending
  }
}
