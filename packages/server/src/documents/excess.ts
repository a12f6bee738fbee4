/** Creates the errors returned when a tenant exceeds a limit. */

import { SessionRefusal } from '@joinery/sync'
import { QuotaError } from './errors.ts'

export interface Excess {
  readonly limit: string
  readonly max: number
}

/** A fixed retry delay, since the server cannot predict when space will be freed or the limit raised. */
const RETRY_MS = 5_000

const messageOf = ({ limit, max }: Excess): string => `the tenant has reached its limit of ${max} ${limit}`

export function sessionRefusalOf(excess: Excess): SessionRefusal {
  return new SessionRefusal('quota_exceeded', messageOf(excess), { retryAfterMs: RETRY_MS })
}

export function excessError(excess: Excess): QuotaError {
  const extra = { 'violated-policies': [excess.limit], retryAfterSeconds: RETRY_MS / 1000 }
  return new QuotaError('QUOTA_EXCEEDED', messageOf(excess), { extra })
}
