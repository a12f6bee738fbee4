import { buildView, previewOperation } from '../view/document-view.ts'
import type { Unchanged } from '../view/unchanged.ts'
import { type DocumentRecord, type OpsEntry, shownOps } from './records.ts'

/** A known value, with the entries that the view had applied to it. */
type Start = readonly [record: DocumentRecord | undefined, entries: readonly OpsEntry[]]

/** Returns the entries that would mean something else if they began at `now` instead of `seen`. */
export function misledEntries(
  entries: Iterable<OpsEntry>,
  seen: Start,
  now: DocumentRecord,
  isUnchanged: Unchanged,
): Set<OpsEntry> {
  const misled = new Set<OpsEntry>()
  const before = buildView(...seen)
  let after = buildView(now, [])
  const kept: OpsEntry[] = []
  for (const entry of entries) {
    if (before?.kind !== 'tree' || after?.kind !== 'tree') break
    let applied = 0
    for (const [index, op] of shownOps(entry).entries()) {
      if (index === applied && isUnchanged(op, before.tree, after.tree)) {
        previewOperation(after, op)
        applied += 1
      }
      previewOperation(before, op)
    }
    if (applied === entry.ops.length) kept.push(entry)
    else {
      misled.add(entry)
      if (applied > 0) after = buildView(now, kept)
    }
  }
  return misled
}
