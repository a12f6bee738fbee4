/** Keeps a server's API keys up to date with changes that other servers make. */
import { shownFailure } from '@joinery/http'
import type { Logger } from 'pino'
import type { KeyRing } from './keys.ts'

export interface KeysRefreshOptions {
  readonly keys: KeyRing
  /** The interval between reloads. */
  readonly everyMs: number
  readonly logger: Logger
}

/**
 * Periodically reloads the keys if other servers share the store. A failed read keeps the previous keys. Returns a
 * function that stops the timer.
 */
export function refreshKeys({ keys, everyMs, logger }: KeysRefreshOptions): () => void {
  if (!keys.isShared) return () => {}
  let isBusy = false
  let hasFailed = false
  const look = async (): Promise<void> => {
    if (isBusy) return
    isBusy = true
    try {
      await keys.refresh()
      hasFailed = false
    } catch (error) {
      // Warn only once per outage, because store failures are logged separately.
      if (!hasFailed) logger.warn({ failure: shownFailure(error) }, 'API keys could not be read: using cached keys')
      hasFailed = true
    } finally {
      isBusy = false
    }
  }
  const timer = setInterval(() => void look(), everyMs).unref()
  return () => clearInterval(timer)
}
