/** Counts active requests, enforces the total and per-tenant limits, and reports when the server is idle. */
import { setMaxListeners } from 'node:events'
import { Budget } from '@joinery/sync'
import type { MiddlewareHandler } from 'hono'
import type { HttpEnv, Load, Visit } from './context.ts'
import { HttpError } from './errors.ts'
import type { HttpLimits } from './limits.ts'

type LoadLimits = Pick<HttpLimits, 'requestsConcurrentMax' | 'requestsTenantMax' | 'streamsMax' | 'streamsTenantMax'>

export interface LoadGate {
  readonly load: Load
  readonly middleware: MiddlewareHandler<HttpEnv>
}

/** Node's requests that arrived before a shutdown. They are served, even if the API has loaded only since. */
export const begunRequests: WeakSet<object> = new WeakSet()

export function loadGate(limits: LoadLimits): LoadGate {
  let active = 0
  const leaving = new AbortController()
  // Disable the listener limit, because every stream and long poll listens to this signal.
  setMaxListeners(0, leaving.signal)
  const waiting: (() => void)[] = []
  const requests = new Budget(limits.requestsConcurrentMax, limits.requestsTenantMax)
  const streams = new Budget(limits.streamsMax, limits.streamsTenantMax)
  const leave = (): void => {
    active -= 1
    if (active === 0) for (const resolve of waiting.splice(0)) resolve()
  }
  const visit = (tenant: string): Visit => {
    const release = take(requests, tenant, 'requests in progress')
    const stay = (): (() => void) => take(streams, tenant, 'open streams and long polls')
    const apart = async <A>(task: () => Promise<A>): Promise<A> => {
      release()
      leave()
      try {
        return await task()
      } finally {
        active += 1
      }
    }
    return {
      leave: release,
      stay,
      apart,
      async aside(task) {
        const back = stay()
        try {
          return await apart(task)
        } finally {
          back()
        }
      },
    }
  }
  const load: Load = {
    get active() {
      return active
    },
    get streams() {
      return streams.used
    },
    get draining() {
      return leaving.signal.aborted
    },
    drain: () => leaving.abort(),
    leaving: leaving.signal,
    enter: visit,
    idle: () => (active === 0 ? Promise.resolve() : new Promise((resolve) => waiting.push(resolve))),
  }
  const middleware: MiddlewareHandler<HttpEnv> = async ({ env }, next) => {
    if (load.draining && !(env?.incoming && begunRequests.has(env.incoming))) {
      throw new HttpError('SHUTTING_DOWN', 'the server is stopping and accepts no new requests')
    }
    if (active >= limits.requestsConcurrentMax) {
      throw new HttpError('OVERLOADED', `the server already has ${active} requests in progress`)
    }
    active += 1
    try {
      await next()
    } finally {
      leave()
    }
  }
  return { load, middleware }
}

/** Reserves a request or stream slot. Throws `OVERLOADED` (server limit) or `RATE_LIMITED` (tenant limit). */
function take(budget: Budget, tenant: string, what: string): () => void {
  const release = budget.take(tenant, 1)
  if (release !== undefined) return release
  if (budget.isFull(1)) throw new HttpError('OVERLOADED', `the server already has ${budget.used} ${what}`)
  throw new HttpError('RATE_LIMITED', `this tenant already has ${budget.heldBy(tenant)} ${what}`)
}
