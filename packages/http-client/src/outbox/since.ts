/** Chooses the `since` of a queued entry. */
import { premisesOf } from '../view/positions.ts'
import { EVERYTHING, overlaps, touchesOf } from '../view/touches.ts'
import type { Outbox } from './outbox.ts'
import { type Base, type DocumentRecord, NOTHING_SEEN, type OpsEntry, sameBase } from './records.ts'

/**
 * Returns an entry's base version. Without a branch, the server infers causality only from `since` and from the order
 * within a request, so the version advances past this client's accepted writes if the entry depends on them.
 */
export function effectiveSince(entry: OpsEntry, record: DocumentRecord | undefined): Base {
  const own = record?.own
  if (!own || entry.branch || entry.shown) return entry.since
  const { version } = entry.since
  // Advancing past own writes alone hides nothing, and positions count those writes.
  if (own.aloneSince !== undefined && version >= own.aloneSince && version < own.base.version) return own.base
  if (!overlaps(own.touched, touchedBy(entry)) && !buildsOnAccepted(entry, own.touched)) return entry.since
  const isLater = own.base.version > entry.since.version || own.base.incarnation !== entry.since.incarnation
  // Without a base version the server uses the current document, which already includes this client's write.
  if (sameBase(entry.since, NOTHING_SEEN) && !own.touched.includes(EVERYTHING)) return entry.since
  return isLater ? own.base : entry.since
}

/** Returns the version that a PUT replaces whatever the clocks say. Its branch adds the accepted requests after it. */
export function replacedByPut(since: Base, record: DocumentRecord | undefined): Base {
  const last = record?.own?.since ?? record?.own?.base ?? since
  return last.storeId !== since.storeId || last.version > since.version ? last : since
}

/** Returns the oldest version of a document that queued or future requests can name, or 0. */
export function oldestNeeded(outbox: Outbox, id: string): number {
  const [first] = outbox.queueOf(id).entries
  return (first?.kind !== 'remove' && first?.since?.version) || (outbox.record(id)?.base.version ?? 0)
}

/** Whether an entry has a premise in a root field or key that one of the `touched` paths may have changed. */
export function buildsOnAccepted({ type, ops }: OpsEntry, touched: readonly string[]): boolean {
  if (type !== 'doc' && type !== 'ormap') return false
  const roots = ops
    .flatMap(premisesOf)
    .map((path) => JSON.stringify([...(type === 'ormap' ? ['key'] : []), ...path.slice(0, 1)]))
  return roots.some((root) => touched.some((path) => !path.startsWith('[') || path.startsWith(root.slice(0, -1))))
}

export function touchedBy({ type, ops }: OpsEntry): string[] {
  return ops.flatMap((op) => touchesOf(type, op))
}

/** Returns `own.aloneSince` after a request that met no edits by others. */
export function aloneSince({ type, base, own }: DocumentRecord, now: Base): number | undefined {
  if ((type !== 'doc' && type !== 'ormap') || !sameBase(base, { ...now, version: base.version })) return undefined
  return (own && sameBase(own.base, base) ? own.aloneSince : undefined) ?? base.version
}
