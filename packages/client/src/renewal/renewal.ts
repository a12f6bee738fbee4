/** Renews a token before it expires, to keep the session alive. */

import { encodeUtf8 } from '@joinery/core'
import { credentialBytesMax } from '@joinery/sync'
import type { ClientFeature } from '../client/parts.ts'
import { claimsOf } from '../connection/token-claims.ts'
import { connectWaitMs } from '../local/retry.ts'

/** The fraction of a token's lifetime after which it is renewed. */
const RENEWED_AT = 0.8
/** The longest time that a timer can wait. */
const TIMER_MS_MAX = 2 ** 31 - 1

export const renewal: ClientFeature = {
  onSession(options, reconnect) {
    const { auth, session, host, key, onKey } = options
    const { welcome } = session
    if (typeof auth !== 'function' || !welcome) return undefined
    // The server's time determines when tokens expire.
    const aheadMs = welcome.serverMicros / 1000 - host.nowMs()
    let cancel: (() => void) | undefined

    /** Sends a new token if `auth` has one. Resolves to the token that the session has now. */
    const renew = async (before: string): Promise<string> => {
      try {
        const credential = await auth()
        // An empty key means that the application has no new token. Keep the current one, which is still valid.
        if (!credential || credential === before || !session.online) return before
        if (encodeUtf8(credential).length > credentialBytesMax) reconnect()
        else {
          onKey(credential)
          session.send({ kind: 'auth', credential })
        }
        return credential
      } catch {
        // Ignore the error and retry. Once the token expires, the connection calls `auth` itself and reports errors.
        return before
      }
    }

    const schedule = (token: string, attempts: number): void => {
      const nowMs = host.nowMs() + aheadMs
      const dueMs = renewalMs(token, nowMs)
      if (dueMs === undefined) return
      const isDue = dueMs <= nowMs
      // Back off if the sign-in service is unreachable, or returns the same token until it expires.
      const waitMs = isDue ? attempts && connectWaitMs(options, attempts) : dueMs - nowMs
      cancel = host.setTimer(Math.min(waitMs, TIMER_MS_MAX), () => {
        void renew(token).then((next) => cancel && schedule(next, isDue ? attempts + 1 : 0))
      })
    }

    schedule(key(), 0)
    return () => {
      cancel?.()
      cancel = undefined
    }
  },
}

/** Returns when to renew a token, in Unix milliseconds. Undefined for credentials without expiry, like API keys. */
export function renewalMs(credential: string, nowMs: number): number | undefined {
  const { exp, iat = nowMs / 1000 } = claimsOf(credential)
  if (typeof exp !== 'number' || typeof iat !== 'number') return undefined
  return (iat + RENEWED_AT * (exp - iat)) * 1000
}
