/** Compacts logs by size. The compactor alone counts versions, and would keep a thousand copies of a large value. */
import type { DocumentHead, DocumentKey } from '@joinery/sync'
import type { ServiceParts } from '../../api/assemble.ts'
import { writeSnapshotAttributes } from '../../documents/snapshot-attributes.ts'
import { weightOf } from '../../documents/weight.ts'
import type { Bounds } from './bounds.ts'
import type { Ledger } from './ledgers.ts'

export function isLogLong({ limits }: ServiceParts, bounds: Bounds, ledger: Ledger): boolean {
  const { snapshot, content, logBytes, logEntries } = ledger
  if (content.bytes === snapshot.bytes) return false
  if (logBytes > bounds.logBytesMax) return true
  if (content.weight > Math.max(bounds.weightMax, snapshot.weight + bounds.tailWeightMax)) return true
  return content.weight > bounds.copyWeightMax && logEntries >= 2 * limits.historyVersionsMin
}

/** Compacts a small document as usual, with checkpoints. Otherwise stores a snapshot of the copy in memory. */
export async function shorten(parts: ServiceParts, bounds: Bounds, key: DocumentKey, mayCopy: boolean): Promise<void> {
  const { registry, store, hooks, compactor } = parts
  const keptOfCopy = await registry.locked(key, async () => {
    const loaded = await registry.load(key)
    if (loaded?.doc === undefined) return undefined
    const { head, doc, arrivals } = loaded
    const kept = await versionsToKeep(parts, bounds, head)
    const bytes = doc.snapshot()
    const isAfterSnapshot = head.version - kept > Math.max(head.snapshotVersion, head.compactedVersion)
    if (mayCopy && kept > 0 && isAfterSnapshot && weightOf(bytes) <= bounds.copyWeightMax) return kept
    const { version, incarnation } = head
    const snapshot = { version, incarnation, bytes, attributes: writeSnapshotAttributes(doc, arrivals) }
    const keepAfter = Math.max(head.compactedVersion, version - Math.max(kept, hooks.followsLog(key.tenant) ? 1 : 0))
    await store.compact(key, snapshot, keepAfter)
    // Reloading frees more than trimming the log would: a snapshot is decoded lazily, and has no deleted content.
    registry.drop(key)
    hooks.notify('afterCompaction', key.tenant)
    return undefined
  })
  if (keptOfCopy !== undefined) await compactor.shorten(key, keptOfCopy)
}

async function versionsToKeep({ store, limits }: ServiceParts, bounds: Bounds, head: DocumentHead): Promise<number> {
  const keptMax = Math.min(limits.historyVersionsMin, head.version - head.compactedVersion)
  let room = bounds.logBytesMax / 2
  for (let kept = 0; kept < keptMax; kept += 1) {
    const [entry] = await store.log(head.key, { after: head.version - kept - 1, limit: 1 })
    if (entry === undefined) return kept
    room -= weightOf(entry.change) + entry.attributes.length
    if (room < 0) return kept
  }
  return keptMax
}
