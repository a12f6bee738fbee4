/** Batches as many consecutive queue entries as fit into one request. */
import type { Operation } from '@joinery/sync'
import type { ClientLimits } from '../limits.ts'
import type { Base, OpsEntry, Seal } from './records.ts'

/** Consecutive entries that may share a request. */
export interface Batch {
  readonly entries: readonly OpsEntry[]
  readonly since: Base
}

/** The operations of a request. */
export interface WireOps {
  readonly ops: readonly Operation[]
  /** The sequence number of the last operation. */
  readonly upTo: number
  /** When all of them were queued, or each. */
  readonly madeAtMs?: number | readonly number[] | undefined
  readonly created?: Seal['created']
}

/** Calls `take` until it returns false or the request is full. Returns the last accepted sequence number, if any. */
export function takeOperations(
  { entries }: Batch,
  { requestBytesMax, requestOpsMax }: ClientLimits,
  taken: readonly Operation[],
  take: (op: Operation, uid: number, entry: OpsEntry) => boolean,
): number | undefined {
  let upTo: number | undefined
  let bytes = 0
  for (const entry of entries) {
    for (const [index, op] of entry.ops.entries()) {
      bytes += JSON.stringify(op).length
      const isFull = bytes > requestBytesMax || taken.length >= requestOpsMax
      if ((upTo !== undefined && isFull) || !take(op, entry.uid + index, entry)) return upTo
      upTo = entry.uid + index
    }
  }
  return upTo
}
