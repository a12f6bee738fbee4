/** Logs problems with the sign-in service. */
import type { Logger } from 'pino'
import { WrongKeySet } from './key-source.ts'

/** The minimum time between identical log messages. A problem can recur many times a second. */
const REPEAT_MS_MIN = 60_000

export interface TokenLog {
  /** Called when the keys cannot be fetched. `hasKeys` is true if cached keys are still valid. */
  readonly onFailure: (error: unknown, hasKeys: boolean) => void
  /** Called when tokens work but are probably misconfigured. `message` is one of a few fixed strings. */
  readonly onWarning?: (message: string, details?: object) => void
}

export function tokenLog(logger: Logger, nowMs: () => number): TokenLog {
  const loggedMs = new Map<string, number>()
  const log = (level: 'warn' | 'error', message: string, details: object): void => {
    if (nowMs() - (loggedMs.get(message) ?? Number.NEGATIVE_INFINITY) < REPEAT_MS_MIN) return
    loggedMs.set(message, nowMs())
    logger[level](details, message)
  }
  return {
    onFailure(error, hasKeys) {
      const isWrong = error instanceof WrongKeySet
      const effect = hasKeys ? 'the cached keys stay valid for up to a day' : 'nobody can sign in until it can be read'
      const advice = isWrong
        ? 'Specify the URL of the discovery document or the JSON Web Key Set of your sign-in service.'
        : 'Check that the sign-in service is running and reachable. The server keeps trying.'
      const message = `the key set for tokens is ${isWrong ? 'invalid' : 'not available'}: ${effect}`
      log(isWrong && !hasKeys ? 'error' : 'warn', message, { reason: (error as Error).message, advice })
    },
    onWarning: (message, details = {}) => log('warn', message, details),
  }
}
