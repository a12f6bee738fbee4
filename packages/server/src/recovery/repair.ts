/**
 * Replaces the damaged records of a document. A repair appends a log entry containing the whole document and writes a
 * snapshot at that version. So versions never decrease, and webhooks and other servers see an ordinary change.
 */
import { type Doc, openSnapshot, specOf } from '@joinery/core'
import {
  type DocumentHead,
  type DocumentType,
  documentTypes,
  type LogEntry,
  type NewEntry,
  ROOT_FIELD,
  type Store,
  type StoredSnapshot,
} from '@joinery/sync'
import {
  type Arrived,
  type DocumentAttributes,
  documentAttributes,
  writeDocumentAttributes,
  writeEntryAttributes,
} from '../documents/attributes.ts'
import { writeSnapshotAttributes } from '../documents/snapshot-attributes.ts'
import type { Closed } from '../permissions/closing.ts'
import type { Grants } from '../permissions/grant.ts'
import { RULES } from '../permissions/who.ts'
import { isDeleted, type Remains } from './remains.ts'
import type { Salvage } from './salvage.ts'

/** Fallback grants for a damaged head. They disable tenant rules, in case the lost grants also disabled them. */
export const CLOSED: Grants = { [RULES]: 'none' }

/** The node id logged for repairs made without data from a device. */
export const REPAIR_NODE = 'repair'

export interface Repair {
  /** The content after the repair; absent if the document is deleted or entirely lost. */
  readonly content: Pick<Salvage, 'doc' | 'arrivals' | 'isComplete'> | undefined
  /** The dots recovered from a device. */
  readonly arrived?: readonly Arrived[]
  /** The version given to those of them whose own versions are lost. */
  readonly arrivedBy?: number
  /** Replaces the document's grants, if they may be outdated. */
  readonly closed?: Closed | undefined
  /** The node id to record in the log entry. */
  readonly node: string
  readonly nowMs: number
  /** An intact copy of a damaged head. */
  readonly knownHead?: DocumentHead | undefined
  /** A version that the document is known to have reached. */
  readonly knownVersion?: number | undefined
}

type Repaired = Pick<Remains, 'key' | 'head' | 'tombstone' | 'isTombstoneLost' | 'lastLost' | 'version'>

/** Repairs a document and returns its new head, or undefined if too little data survives. Propagates store errors. */
export async function repair(store: Store, remains: Remains, how: Repair): Promise<DocumentHead | undefined> {
  const { content } = how
  if (content !== undefined) return replaceContent(store, remains, { ...how, content })
  return isDeleted(remains) ? repairDeleted(store, remains, how) : undefined
}

/** Gives a document other content, and drops its history up to `lastLost`. */
export async function replaceContent(
  store: Store,
  remains: Repaired,
  how: Repair & { readonly content: NonNullable<Repair['content']> },
): Promise<DocumentHead> {
  const { content } = how
  const { key, head = how.knownHead, lastLost } = remains
  const repairedAt = head?.version ?? Math.max(remains.version, how.knownVersion ?? 0)
  const described =
    head === undefined ? closedAttributes(remains, content.doc) : { ...documentAttributes(head), ...how.closed }
  // A device may have restored only part of the data, and a damaged head may have recorded an earlier loss.
  const isLossless = content.isComplete && head !== undefined
  const attributes = writeDocumentAttributes({
    ...described,
    repairedAt,
    ...(how.arrivedBy && { arrivedBy: Math.max(how.arrivedBy, described.arrivedBy ?? 0) }),
    ...(!isLossless && { lossAt: repairedAt }),
  })
  const version = repairedAt + 1
  const { incarnation } = content.doc
  const bytes = content.doc.snapshot()
  const entry = { change: bytes, attributes: entryAttributes(how, 'recovery') }
  const covered = writeSnapshotAttributes(content.doc, content.arrivals)
  const snapshot: StoredSnapshot = { version, incarnation, bytes, attributes: covered }
  const repaired = { key, version, incarnation, deleted: false, attributes, snapshotVersion: version }
  if (remains.head === undefined || remains.isTombstoneLost) {
    const replaced = { ...repaired, compactedVersion: repairedAt }
    const log = [logEntry(replaced, entry)]
    const tombstone = remains.tombstone && { tombstone: { ...remains.tombstone, position: 1 } }
    await store.importDocument({ head: replaced, snapshot, log, ...tombstone }, { arrival: 'now', replaces: true })
    return replaced
  }
  await store.commit({ key, expectedVersion: repairedAt, kind: 'append', incarnation, attributes, entries: [entry] })
  // Keep the history after the last damaged entry.
  const compactedVersion = Math.max(lastLost, remains.head.compactedVersion)
  await store.compact(key, snapshot, compactedVersion)
  return { ...repaired, compactedVersion }
}

/** Repairs a deleted document by rebuilding its head from its tombstone, or vice versa. */
async function repairDeleted(store: Store, remains: Remains, how: Repair): Promise<DocumentHead | undefined> {
  const { key, tombstone } = remains
  const ended = tombstone && {
    key,
    version: tombstone.version,
    incarnation: tombstone.incarnation,
    deleted: true,
    attributes: writeDocumentAttributes({ type: 'doc', base: 0, access: CLOSED }),
    snapshotVersion: 0,
    compactedVersion: tombstone.version,
  }
  const head = remains.head ?? ended
  if (head === undefined) return undefined
  const entry = tombstone ?? { change: Buffer.from('{}'), attributes: entryAttributes(how, 'delete') }
  await store.importDocument({ head, tombstone: logEntry(head, entry), log: [] }, { arrival: 'now', replaces: true })
  return head
}

function entryAttributes({ node, nowMs, arrived = [] }: Repair, type: 'recovery' | 'delete'): string {
  return writeEntryAttributes({ node, time: new Date(nowMs).toISOString(), op: { type }, arrived })
}

/** Builds a document's last log entry. The import reassigns positions, so they only need to ascend. */
function logEntry({ key, version, incarnation }: DocumentHead, { change, attributes }: NewEntry): LogEntry {
  return { key, version, position: 2, incarnation, change, attributes }
}

/** Returns attributes that block access to the document, as after a restore, until a tenant-wide owner reopens it. */
function closedAttributes({ tombstone }: Repaired, doc: Doc): DocumentAttributes {
  return { type: typeOf(doc), base: tombstone?.version ?? 0, access: CLOSED, suspended: CLOSED }
}

/** Infers a document's type from its content: the type of its sole root field, or else `doc`. */
export function typeOf(doc: Doc): DocumentType {
  const [field, ...others] = openSnapshot(doc.snapshot()).fields
  if (field?.name !== ROOT_FIELD || others.length > 0) return 'doc'
  return documentTypes.find((type) => type !== 'doc' && specOf(type).tag === field.tag) ?? 'doc'
}
