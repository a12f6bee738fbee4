/** Sends what exists only in memory, before its client or document closes. */
import { ClientError, type Host } from '@joinery/http-client/common'
import type { LiveLimits } from './limits.ts'

interface Unsent {
  /** Names it in the error. */
  readonly what: string
  /** How much the server lacks, in any unit. */
  left(): number
  /** Whether waiting is pointless. */
  isStuck(): boolean
  cause(): Error | undefined
  /** Returns a function that unsubscribes. */
  listen(listener: () => void): () => void
}

/** Rejects with `CLIENT_UNSENT` when sending is stuck, or has made no progress for `closeTimeoutMs`. */
export function untilSent({ host, limits }: { host: Host; limits: LiveLimits }, unsent: Unsent): Promise<void> {
  return new Promise((resolve, reject) => {
    let least = Infinity
    let cancel: (() => void) | undefined
    const unlisten = unsent.listen(check)
    function end(): void {
      cancel?.()
      unlisten()
      if (unsent.left() === 0) {
        resolve()
        return
      }
      const cause = unsent.cause()
      const reason = cause?.message ?? 'the server has not stored them in time'
      reject(
        new ClientError('CLIENT_UNSENT', `closed with unsent ${unsent.what} that no storage has: ${reason}`, { cause }),
      )
    }
    function check(): void {
      const left = unsent.left()
      if (left === 0 || unsent.isStuck()) end()
      else if (left < least) {
        least = left
        cancel?.()
        cancel = host.setTimer(limits.closeTimeoutMs, end)
      }
    }
    check()
  })
}
