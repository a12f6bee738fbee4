import type { ServedRequest } from '@joinery/http'
import type { ClusterScope } from '../token-scope.ts'

/** Returns what the consistency token of a response covers. Undefined means all data, which is safe for any route. */
export function scopeOf({ path, params: { vm } }: ServedRequest): ClusterScope | undefined {
  if (vm !== undefined) return { vms: [vm] }
  return /^\/v1\/(resources|counters|credits)\b/.test(path) ? { vms: [] } : undefined
}
