/** Log lines and metrics of live sessions. Frames, changes and presence are never logged. */
import { loggable } from '@joinery/http'
import type { Principal, SessionObserver } from '@joinery/sync'
import { asServerError } from '../as-server-error.ts'
import type { HttpOptions } from './context.ts'

/** Clients keep retrying, so a session logs a failure of the store at most this often. */
const STORE_FAILURE_PERIOD_MS = 60_000

export function sessionJournal(
  session: string,
  { log, now, metrics }: Pick<HttpOptions, 'log' | 'now' | 'metrics'>,
): SessionObserver {
  const startedAt = now()
  let principal: Partial<Principal> = {}
  let refusals = 0
  let quietUntilMs = 0
  const who = () => {
    const { tenant, node, key, subject } = principal
    return { session, tenant, node, keyId: key, subject }
  }
  return {
    admitted(admitted, { agent }) {
      principal = admitted
      log.done(Object.assign(who(), { agent: loggable(agent) }), 'session began')
    },
    refused({ document, code, cause }) {
      refusals += 1
      metrics?.refused('session', code)
      log.refused({ ...who(), document: loggable(document), code }, 'session refused')
      if (cause === undefined || now() < quietUntilMs || asServerError(cause).code !== 'STORE_UNAVAILABLE') return
      quietUntilMs = now() + STORE_FAILURE_PERIOD_MS
      log.failed(cause, who(), 'the store is unavailable')
    },
    ended(code) {
      const line = { ...who(), code, refusals, ms: now() - startedAt }
      if (code !== undefined) metrics?.refused('session', code)
      if (code !== undefined && code !== 'shutting_down') log.refused(line, 'session ended')
      else if (principal.tenant === undefined) log.detail(line, 'session ended')
      else log.done(line, 'session ended')
    },
    fault: (error) => log.failed(error, who(), 'unexpected failure'),
  }
}
