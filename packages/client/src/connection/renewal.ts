/**
 * Replaces a token before it ends, so that the session goes on. Pages load this when they need it, so it imports nothing: what it shared with the
 * rest would make that larger.
 */
import type { Host } from '@joinery/http-client/common'
import type { SyncSession } from '@joinery/sync'
import type { AskKey } from '../client-types.ts'

/** The part of a token's life after which it is replaced. */
const RENEWED_AT = 0.8
/** The longest time that a timer can wait. */
const TIMER_MS_MAX = 2 ** 31 - 1

export interface RenewalOptions {
  readonly auth: AskKey
  readonly session: SyncSession
  readonly host: Host
  /** The time before an attempt that follows so many others. */
  readonly waitMs: (attempts: number) => number
  /** Sends a new token to the server. */
  readonly onToken: (token: string) => void
}

export class Renewal {
  readonly #options: RenewalOptions
  /** Attempts since there was a new token. */
  #attempts = 0
  #cancel: (() => void) | undefined

  constructor(options: RenewalOptions) {
    this.#options = options
  }

  /** The server has greeted a client with this credential. */
  begin(key: string): void {
    this.stop()
    const { host, session } = this.#options
    const { serverMicros = 0 } = session.welcome ?? {}
    const aheadMs = serverMicros / 1000 - host.nowMs()
    this.#await(key, () => host.nowMs() + aheadMs)
  }

  stop(): void {
    this.#cancel?.()
    this.#cancel = undefined
    this.#attempts = 0
  }

  /** @param serverMs the server's clock, by which tokens end. */
  #await(key: string, serverMs: () => number): void {
    const { host } = this.#options
    const dueMs = renewalMs(key, serverMs())
    if (dueMs === undefined) return
    let waitMs = dueMs - serverMs()
    if (waitMs > 0) this.#attempts = 0
    else {
      // The sign-in service answers the same token until it has ended, or cannot be reached.
      waitMs = this.#attempts === 0 ? 0 : this.#options.waitMs(this.#attempts)
      this.#attempts += 1
    }
    const cancel = host.setTimer(Math.min(waitMs, TIMER_MS_MAX), () => {
      void this.#ask(key).then((next) => this.#cancel === cancel && this.#await(next, serverMs))
    })
    this.#cancel = cancel
  }

  /** Resolves to the token that the session has from now on. */
  async #ask(before: string): Promise<string> {
    const { auth, session, onToken } = this.#options
    try {
      const key = await auth()
      // An empty key means that the application has none, and the present one is still valid.
      if (!key || key === before || !session.online) return before
      onToken(key)
      return key
    } catch {
      // Tried again until the token expires. Then the connection calls `auth`, and reports its error in the status.
      return before
    }
  }
}

/** When a token has to be replaced, in milliseconds since 1970; undefined for credentials that do not say when they end, such as API keys. */
export function renewalMs(credential: string, nowMs: number): number | undefined {
  try {
    const claims = (credential.split('.')[1] ?? '').replaceAll('-', '+').replaceAll('_', '/')
    const { exp, iat = nowMs / 1000 } = JSON.parse(atob(claims)) as { readonly exp?: unknown; readonly iat?: unknown }
    if (typeof exp !== 'number' || typeof iat !== 'number') return undefined
    return (iat + RENEWED_AT * (exp - iat)) * 1000
  } catch {
    // Not a JWT, so it has no known expiry.
    return undefined
  }
}
