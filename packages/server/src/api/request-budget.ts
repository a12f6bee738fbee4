/** What one request may create. See `budget.ts` of core. */
import type { Budget } from '@joinery/core/internal'
import type { ServiceLimits } from '../documents/limits.ts'

export function requestBudget({ requestNodesMax: nodes, requestBytesMax: bytes }: ServiceLimits): Budget {
  const limits = `requestNodesMax (${nodes}) or requestBytesMax (${bytes})`
  return { nodes, bytes, exceeded: `the request would create more than ${limits} allows: send it in smaller parts` }
}
