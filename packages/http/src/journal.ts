/** Assigns an id to every request and logs every response. Bodies, keys and headers are never logged. */
import type { MiddlewareHandler } from 'hono'
import type { HttpEnv, RequestState } from './context.ts'
import type { BoundedLog } from './log/bounded-log.ts'

/** The format of request ids accepted from callers. Arbitrary ids could be used to forge log lines. */
const acceptable = /^[\w.:-]{1,128}$/
const REQUEST_ID_BYTES = 12

/** The metrics recorded for one response. */
export interface AnswerMeasure {
  readonly method: string
  readonly route: string
  readonly status: number
  readonly seconds: number
  /** The error code, if the request failed. */
  readonly code: string | undefined
}

export interface JournalOptions {
  readonly log: BoundedLog
  readonly random: (bytes: number) => Uint8Array
  /** Returns the current time in milliseconds. */
  readonly now: () => number
  /**
   * Maps a path to a route name for metrics and logs. Arbitrary paths must not create new metric labels. If `isNoted`
   * is true, successful requests are logged at info instead of debug level.
   */
  readonly routeOf: (path: string) => { readonly route: string; readonly isNoted: boolean }
  readonly onAnswer?: ((measure: AnswerMeasure) => void) | undefined
}

export function journal({ log, random, now, routeOf, onAnswer }: JournalOptions): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    const sent = c.req.header('x-request-id')
    const requestId =
      sent !== undefined && acceptable.test(sent) ? sent : Buffer.from(random(REQUEST_ID_BYTES)).toString('base64url')
    const state: RequestState = { requestId, about: {} }
    const startedAt = now()
    c.set('state', state)
    c.header('X-Request-ID', requestId)
    await next()
    const { about, code } = state
    const { method } = c.req
    const { status } = c.res
    const { route, isNoted } = routeOf(c.req.path)
    const ms = now() - startedAt
    onAnswer?.({ method, route, status, seconds: ms / 1000, code })
    const line = { requestId, ...about, ...(code !== undefined && { code }), method, route, status, ms }
    if (code !== undefined) log.refused(line, 'refused')
    else if (isNoted) log.done(line, 'answered')
    else log.detail(line, 'answered')
  }
}
