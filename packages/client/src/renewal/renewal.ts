/**
 * Renews a token before it expires, to keep the session alive. This module is loaded on demand and has no runtime
 * imports, because shared code would enlarge the main bundle.
 */
import type { Host } from '@joinery/http-client/common'
import type { SyncSession } from '@joinery/sync'
import type { AskKey } from '../client/types.ts'

/** The fraction of a token's lifetime after which it is renewed. */
const RENEWED_AT = 0.8
/** The longest time that a timer can wait. */
const TIMER_MS_MAX = 2 ** 31 - 1

export interface RenewalOptions {
  readonly auth: AskKey
  readonly session: SyncSession
  readonly host: Host
  /** Returns the backoff delay after the given number of attempts. */
  readonly waitMs: (attempts: number) => number
  /** Sends a new token to the server. */
  readonly onToken: (token: string) => void
}

export class Renewal {
  readonly #options: RenewalOptions
  /** The number of renewal attempts since `auth` last returned a new token. */
  #attempts = 0
  #cancel: (() => void) | undefined

  constructor(options: RenewalOptions) {
    this.#options = options
  }

  /** Schedules renewal of `key`, which the server has just accepted. */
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

  /** @param serverMs returns the server's time, which determines when tokens expire. */
  #await(key: string, serverMs: () => number): void {
    const { host } = this.#options
    const dueMs = renewalMs(key, serverMs())
    if (dueMs === undefined) return
    let waitMs = dueMs - serverMs()
    if (waitMs > 0) this.#attempts = 0
    else {
      // Back off: the sign-in service is unreachable, or returns the same token until it expires.
      waitMs = this.#attempts === 0 ? 0 : this.#options.waitMs(this.#attempts)
      this.#attempts += 1
    }
    const cancel = host.setTimer(Math.min(waitMs, TIMER_MS_MAX), () => {
      void this.#ask(key).then((next) => this.#cancel === cancel && this.#await(next, serverMs))
    })
    this.#cancel = cancel
  }

  /** Calls `auth` and resolves to the new token, or to `before` if there is none. */
  async #ask(before: string): Promise<string> {
    const { auth, session, onToken } = this.#options
    try {
      const key = await auth()
      // An empty key means that the application has no new token. Keep the current one, which is still valid.
      if (!key || key === before || !session.online) return before
      onToken(key)
      return key
    } catch {
      // Ignore the error and retry. Once the token expires, the connection calls `auth` itself and reports errors.
      return before
    }
  }
}

/** Returns when to renew a token, in Unix milliseconds. Undefined for credentials without expiry, like API keys. */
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
