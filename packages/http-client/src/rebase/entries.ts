/** Translates queued operations when the server cannot reproduce what their author saw. */
import type { JsonValue } from '@joinery/core'
import type { Operation } from '@joinery/sync'
import { type DocumentRecord, type OpsEntry, shownOps } from '../outbox/records.ts'
import { buildView, previewOperation } from '../view/document-view.ts'
import { rebaseOperation } from './operation.ts'

/** A known value, with the entries that the view had applied to it. */
type Start = readonly [record: DocumentRecord | undefined, entries: readonly OpsEntry[]]

export type Acceptance = (op: Operation, rebased: Operation, before: JsonValue, after: JsonValue) => boolean

/** Returns the operations of each entry for `now` instead of `seen`. Omits entries whose targets are not found. */
export function rebaseEntries(
  entries: readonly OpsEntry[],
  seen: Start,
  now: DocumentRecord,
  accepts?: Acceptance,
): Map<OpsEntry, readonly Operation[]> {
  const before = buildView(...seen)
  let after = buildView(now, [])
  const kept = new Map<OpsEntry, readonly Operation[]>()
  for (const entry of entries) {
    const ops = shownOps(entry).flatMap((op) => {
      if (before?.kind !== 'tree' || after?.kind !== 'tree') return [op]
      const rebased = rebaseOperation(op, before.tree, after.tree)
      const isKept = rebased && accepts?.(op, rebased, before.tree, after.tree) !== false
      previewOperation(before, op)
      if (isKept) previewOperation(after, rebased)
      return isKept ? [rebased] : []
    })
    if (ops.length === entry.ops.length) kept.set(entry, ops)
    else if (ops.length > 0)
      after = buildView(
        now,
        Array.from(kept, ([each, shown]) => ({ ...each, shown })),
      )
  }
  return kept
}
