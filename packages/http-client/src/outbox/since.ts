/** Chooses the `since` of a queued entry. */
import { EVERYTHING, overlaps, touchOf } from '../view/touches.ts'
import { type Base, type DocumentRecord, NOTHING_SEEN, type OpsEntry, sameBase } from './records.ts'

/**
 * Returns an entry's base version, advanced past this client's accepted writes if the entry depends on them. The server
 * infers causality only from `since` and from the order within a request.
 */
export function effectiveSince(entry: OpsEntry, record: DocumentRecord | undefined): Base {
  const own = record?.own
  if (own === undefined || !overlaps(own.touched, touchesOf(entry))) return entry.since
  const isLater = own.base.version > entry.since.version || own.base.incarnation !== entry.since.incarnation
  // Without a base version the server uses the current document, which already includes this client's write.
  if (sameBase(entry.since, NOTHING_SEEN) && !own.touched.includes(EVERYTHING)) return entry.since
  return isLater ? own.base : entry.since
}

export function touchesOf({ type, ops }: OpsEntry): string[] {
  return ops.map((op) => touchOf(type, op))
}
