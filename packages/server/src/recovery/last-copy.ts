/** A server's in-memory copy of a document that is damaged in the store. It may be the only intact copy. */
import type { DocumentHead, StoredSnapshot } from '@joinery/sync'
import { documentAttributes } from '../documents/attributes.ts'
import type { LoadedDocument } from '../documents/loaded-document.ts'
import { writeSnapshotAttributes } from '../documents/snapshot-attributes.ts'
import type { Remains } from './remains.ts'
import { type Salvage, salvage } from './salvage.ts'

export interface LastCopy {
  readonly head: DocumentHead
  /** The copied content. It may include an uncommitted write, so it is used only if stored records are insufficient. */
  readonly snapshot: StoredSnapshot
}

/** Copies a document, because the next write may change it, and a failure or eviction may drop it. */
export function copyOf(loaded: LoadedDocument | undefined): LastCopy | undefined {
  if (loaded?.doc === undefined) return undefined
  const { head, doc, arrivals } = loaded
  const attributes = writeSnapshotAttributes(doc, arrivals)
  return { head, snapshot: { version: head.version, incarnation: head.incarnation, bytes: doc.snapshot(), attributes } }
}

/** Whether a copy belongs to the document's current history and is newer than the stored snapshot. */
export function isUsable({ head: copied }: LastCopy, { head, tombstone, snapshot }: Remains): boolean {
  if (copied.version <= Math.max(tombstone?.version ?? 0, snapshot?.version ?? 0)) return false
  if (head === undefined) return true
  const hasSameLoss = documentAttributes(head).lossAt === documentAttributes(copied).lossAt
  return !head.deleted && head.incarnation === copied.incarnation && copied.version <= head.version && hasSameLoss
}

/** Rebuilds a document from its stored records or, if they are incomplete, from the copy plus later changes. */
export function salvageWith(remains: Remains, copy: LastCopy | undefined): Salvage | undefined {
  const stored = salvage(remains)
  if (copy === undefined || !isUsable(copy, remains)) return stored
  if (stored?.isComplete && copy.head.version <= remains.version) return stored
  const lastLost = Math.max(remains.lastLost, remains.head?.compactedVersion ?? 0)
  return salvage({ ...remains, snapshot: copy.snapshot, lastLost })
}
