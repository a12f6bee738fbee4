/** Decides which requests name a branch, through which the server knows that each has seen the ones before. */
import type { DocumentType } from '@joinery/sync'
import type { Problem } from '../errors.ts'
import type { Outbox } from './outbox.ts'
import type { Seal } from './records.ts'

/** Operations on other types name their elements by id, or do not depend on what their author saw. */
const TYPES: readonly string[] = ['doc', 'ormap', 'tree', 'lww', 'orset', 'mvreg', 'ewflag', 'dwflag']

/** Returns the branch for a document's entries. None of them may build on a queued entry without a branch. */
export function branchFor(outbox: Outbox, type: DocumentType): string | undefined {
  return TYPES.includes(type) ? branchOf(outbox) : undefined
}

export function branchOf({ meta }: Outbox): string {
  meta.branch ??= `queue-${meta.nextUid}`
  return meta.branch
}

/** Takes a document's entries off their branch if the branch is the reason for a refusal. Returns false otherwise. */
export function leaveBranch(outbox: Outbox, seal: Seal, problem: Problem): boolean {
  const queue = outbox.queueOf(seal.id)
  const [first] = queue.leading()
  // The server knows when each element arrived, even after a compaction. That may be enough.
  const buildsOnBranch = queue.premises.length > 0 && outbox.record(seal.id)?.own !== undefined
  const mayDoWithout = problem.code === 'SINCE_COMPACTED' && !buildsOnBranch
  if (first?.branch === undefined || !mayDoWithout) return false
  outbox.seal = undefined
  for (const entry of queue.entries)
    if (entry.kind === 'ops') outbox.saveEntry(Object.assign(entry, { branch: undefined }))
  return true
}
