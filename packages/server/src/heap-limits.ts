/** The limits of the document service that follow from the size of Node's heap. */
import { getHeapStatistics } from 'node:v8'
import { type ServiceLimits, serviceLimits } from './documents/limits.ts'

const MiB = 1_048_576
/** The heap for which `serviceLimits` states its defaults. */
const USUAL_HEAP_BYTES = 4096 * MiB
/** V8's limit includes up to this much for the young generation, which holds no documents. */
const YOUNG_BYTES_MAX = 96 * MiB

export function heapLimits(limitBytes: number = getHeapStatistics().heap_size_limit): Partial<ServiceLimits> {
  const part = Math.max(limitBytes - YOUNG_BYTES_MAX, limitBytes / 2) / USUAL_HEAP_BYTES
  const scaled = (name: keyof ServiceLimits): number => Math.floor(part * serviceLimits[name])
  // A larger heap does not make a request faster.
  const capped = (name: keyof ServiceLimits): number => Math.min(3 * scaled(name), serviceLimits[name])
  return {
    requestNodesMax: capped('requestNodesMax'),
    requestBytesMax: capped('requestBytesMax'),
    documentBytesMax: scaled('documentBytesMax'),
    residentBytesMax: scaled('residentBytesMax'),
    pastBytesMax: scaled('pastBytesMax'),
  }
}
