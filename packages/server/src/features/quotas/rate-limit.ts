/** Applies tenant rate limits to requests. Headers follow IETF draft `httpapi-ratelimit-headers`, revision 12. */
import type { HttpEnv } from '@joinery/http'
import type { Context } from 'hono'
import { ServerError } from '../../errors.ts'
import type { Allowance, TenantQuotas } from './types.ts'

const NAME = 'operations'

/** Counts a request as one operation and sets the rate limit headers. Throws `RATE_LIMITED`. */
export function countRequest(c: Context<HttpEnv>, quotas: TenantQuotas, tenant: string): void {
  const allowance = quotas.spend(tenant, 1)
  if (allowance === undefined) return
  const { max, available, waitMs } = allowance
  tell(c, allowance)
  if (waitMs === 0) return
  throw new ServerError('RATE_LIMITED', `the tenant exceeded its limit of ${max} operations per second`, {
    extra: { 'violated-policies': [NAME], retryAfterSeconds: secondsOf(waitMs), available },
  })
}

/** Counts a request's operations beyond the first, which `countRequest` has already counted. */
export function countOperations(quotas: TenantQuotas, tenant: string, body: unknown): void {
  const { ops } = (body ?? {}) as { readonly ops?: unknown }
  if (Array.isArray(ops) && ops.length > 1) quotas.spend(tenant, ops.length - 1, true)
}

function tell(c: Context<HttpEnv>, { max, available, waitMs }: Allowance): void {
  c.header('RateLimit-Policy', `"${NAME}";q=${max};w=1`)
  c.header('RateLimit', `"${NAME}";a=${available};w=${secondsOf(waitMs)}`)
}

const secondsOf = (waitMs: number): number => Math.max(1, Math.ceil(waitMs / 1000))
