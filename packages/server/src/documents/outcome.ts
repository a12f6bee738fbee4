/** The result of applying a write to a document in memory, before it is committed. */
import type { ChangeHeader, Doc } from '@joinery/core'
import type { DocumentHead, DocumentKey, LogEntry, NewEntry, Commit as StoreCommit } from '@joinery/sync'
import type { AuditEntry } from '../audit/audit.ts'
import type { Grants } from '../permissions/grant.ts'
import { NO_GRANTS } from '../permissions/grant.ts'
import type { DocumentType } from '../types.ts'
import {
  type DocumentAttributes,
  documentAttributes,
  listingOf,
  withoutListing,
  writeDocumentAttributes,
} from './attributes.ts'
import { listedFieldsOf } from './listed-fields.ts'
import type { LoadedDocument } from './loaded-document.ts'
import { predecessorsAfter } from './predecessors.ts'
import type { Room } from './room.ts'

export interface Outcome<A> {
  /** The changed document, or undefined if it has been deleted. */
  readonly doc: Doc | undefined
  /** The type of a new document. */
  readonly type: DocumentType
  readonly entries: readonly NewEntry[]
  /** The document's new grants. Absent if unchanged. */
  readonly access?: Grants | undefined
  /** The document's new list of open invitations. Absent if unchanged. */
  readonly invitations?: DocumentAttributes['invitations']
  /** The document's new suspended grants. Absent if unchanged; null removes them. */
  readonly suspended?: Grants | null | undefined
  /** When the document is due for expiry. Absent if unchanged. */
  readonly expiresAtMs?: number | undefined
  /** The time of recovery, if this write recovers a lost document. See `DocumentAttributes`. */
  readonly lossAt?: number | undefined
  /** By how much the weights of the document and the entries overestimate the result. */
  readonly obsoleteWeight?: number
  /** The audit entry to record before the commit. */
  readonly audit?: AuditEntry | undefined
  /** Whether the write only removes access. If so, it is stored even if `audit` cannot be recorded. */
  readonly isRevocation?: boolean
  /** The session that sent each entry; absent if none came from a session. */
  readonly sources?: readonly object[]
  /** The header of each entry's change, if already decoded. */
  readonly headers?: readonly (ChangeHeader | undefined)[]
  /**
   * True if all entries are client changes and none was refused. After a conflict with another server, such entries can
   * be stored as they are, without running the write again.
   */
  readonly isWhole?: boolean
  /** Returns whether the entries may need a repair now that the document has applied the `missed` entries. */
  readonly needsRepairAfter?: (missed: readonly LogEntry[]) => boolean
  /** Builds the response from the head after the commit. */
  readonly answer: (head: DocumentHead) => A
}

/**
 * Applies a write to the current document. Called again if another server commits first. A write that adds content
 * checks it with `room`.
 */
export type WriteTask<A> = (loaded: LoadedDocument | undefined, room: Room) => Promise<Outcome<A>> | Outcome<A>

/** Runs a write under the document's lock. Resolves when the write is durable. */
export type Commit = <A>(key: DocumentKey, write: WriteTask<A>, incomingBytes?: number) => Promise<A>

interface HeadAfter {
  readonly kind: StoreCommit['kind']
  readonly head: DocumentHead
  /** Whether the attributes are new or changed, and so must be stored with the commit. */
  readonly isDescribedAnew: boolean
}

/** The fields that lists need from a document, in addition to those already cached in its attributes. */
export interface Wanted {
  readonly fields: readonly string[]
  /** Whether several servers may write to the store. */
  readonly isShared: boolean
}

export const nothingListed: Wanted = { fields: [], isShared: false }

/** Computes the head after an outcome is committed, and whether the commit begins or ends an incarnation. */
export function headAfter(
  loaded: LoadedDocument | undefined,
  key: DocumentKey,
  { doc, type, entries, access, invitations, suspended, lossAt, expiresAtMs }: Omit<Outcome<unknown>, 'answer'>,
  wanted: Wanted = nothingListed,
): HeadAfter {
  const before = loaded?.head
  const base = before?.version ?? 0
  const version = base + entries.length
  if (before !== undefined && doc === undefined) {
    const attributes = withoutListing(before.attributes)
    return { kind: 'end', head: { ...before, version, deleted: true, attributes }, isDescribedAnew: false }
  }
  if (before !== undefined && loaded?.doc !== undefined) {
    const changed = {
      ...(access && { access }),
      ...(invitations && { invitations }),
      ...(expiresAtMs && { expiresAtMs }),
      ...(suspended !== undefined && { suspended: suspended ?? undefined }),
    }
    const head = describedHead(headAt(before, version), doc as Doc, { wanted, changed })
    return { kind: 'append', head, isDescribedAnew: head.attributes !== before.attributes }
  }
  const predecessors = before && predecessorsAfter(before)
  const begun = newHead(key, doc as Doc, {
    type,
    base,
    predecessors,
    access: access ?? NO_GRANTS,
    suspended: suspended ?? undefined,
    lossAt,
    expiresAtMs,
  })
  return { kind: 'begin', head: describedHead({ ...begun, version }, doc as Doc, { wanted }), isDescribedAnew: true }
}

/** Avoids a spread, which V8 cannot cache for heads of several origins. */
function headAt(head: DocumentHead, version: number): DocumentHead {
  const { key, incarnation, deleted, attributes, snapshotVersion, compactedVersion } = head
  return { key, version, incarnation, deleted, attributes, snapshotVersion, compactedVersion }
}

interface Described {
  readonly wanted: Wanted
  readonly changed?: Partial<DocumentAttributes>
}

/** Returns the head with updated attributes and list fields. The JSON is identical if nothing changed. */
export function describedHead(head: DocumentHead, doc: Doc, { wanted, changed = {} }: Described): DocumentHead {
  const listed = listingOf(head)
  const names = [...Object.keys(listed?.fields ?? {}), ...wanted.fields]
  if (names.length === 0 && Object.keys(changed).length === 0) return head
  const fields = listedFieldsOf(doc, [...new Set(names)])
  const listing =
    names.length === 0 ? undefined : { fields, format: 2 as const, ...(wanted.isShared && { at: head.version }) }
  return { ...head, attributes: writeDocumentAttributes({ ...documentAttributes(head), ...changed }, listing) }
}

/** Creates the head of a new incarnation that starts after version `base`. */
export function newHead(key: DocumentKey, { incarnation }: Doc, of: DocumentAttributes): DocumentHead {
  const { base } = of
  const attributes = writeDocumentAttributes(of)
  // Earlier versions belong to another incarnation.
  return { key, version: base, incarnation, deleted: false, attributes, snapshotVersion: 0, compactedVersion: base }
}
