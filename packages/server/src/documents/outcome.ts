/** What a write makes of a document in memory, before it is committed. */
import type { ChangeHeader, Doc } from '@joinery/core'
import {
  type DocumentHead,
  type DocumentKey,
  type LogEntry,
  type NewEntry,
  plainValueOf,
  type Commit as StoreCommit,
} from '@joinery/sync'
import type { AuditEntry } from '../audit/audit.ts'
import type { Grants } from '../permissions/permissions.ts'
import type { DocumentType } from '../types.ts'
import {
  type DocumentAttributes,
  documentAttributes,
  listingOf,
  withoutListing,
  writeDocumentAttributes,
} from './attributes.ts'
import type { LoadedDocument } from './loaded-document.ts'
import { predecessorsAfter } from './predecessors.ts'

export interface Outcome<A> {
  /** The changed document; absent when it was deleted. */
  readonly doc: Doc | undefined
  /** The type of a new document. */
  readonly type: DocumentType
  readonly entries: readonly NewEntry[]
  /** The roles that the document grants from now on; absent if they stay as they are. */
  readonly access?: Grants | undefined
  /** The same for its open invitations. */
  readonly invitations?: DocumentAttributes['invitations']
  /** The same for its suspended grants; null removes them. */
  readonly suspended?: Grants | null | undefined
  /** Of a lost document that comes back: see `DocumentAttributes`. */
  readonly lossAt?: number | undefined
  /** Recorded before anything is stored. */
  readonly audit?: AuditEntry | undefined
  /** It only takes access away, so it is stored even if `audit` cannot be recorded. */
  readonly isRevocation?: boolean
  /** The session that sent each entry; absent if none came from a session. */
  readonly sources?: readonly object[]
  /** The header of each entry's change, if it was read already. */
  readonly headers?: readonly (ChangeHeader | undefined)[]
  /**
   * The entries are all changes that clients have sent, none was refused. Such changes mean the same after others that were stored meanwhile, so they
   * need not be made again.
   */
  readonly isWhole?: boolean
  /** Whether they may need a repair after these entries, which the document has just taken in. */
  readonly needsRepairAfter?: (missed: readonly LogEntry[]) => boolean
  /** The answer, given the head after the commit. */
  readonly answer: (head: DocumentHead) => A
}

/** What a write does to the document as it is stored. It is called again if another server has written to the document meanwhile. */
export type WriteTask<A> = (loaded: LoadedDocument | undefined) => Promise<Outcome<A>> | Outcome<A>

/** Runs a write while it holds the lock of the document. Resolves when the write is durable. */
export type Commit = <A>(key: DocumentKey, write: WriteTask<A>) => Promise<A>

interface HeadAfter {
  readonly kind: StoreCommit['kind']
  readonly head: DocumentHead
  /** Whether the store has other attributes of the document, or none. */
  readonly isDescribedAnew: boolean
}

/** Fields that lists show of a document, beside those that are stored with it already. */
export interface Wanted {
  readonly fields: readonly string[]
  /** Whether several servers may write to the store. */
  readonly isShared: boolean
}

export const nothingListed: Wanted = { fields: [], isShared: false }

/** The head after an outcome is committed, and what the commit does to the incarnation. */
export function headAfter(
  loaded: LoadedDocument | undefined,
  key: DocumentKey,
  { doc, type, entries, access, invitations, suspended, lossAt }: Omit<Outcome<unknown>, 'answer'>,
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
      ...(suspended !== undefined && { suspended: suspended ?? undefined }),
    }
    const head = describedHead({ ...before, version }, doc as Doc, { wanted, changed })
    return { kind: 'append', head, isDescribedAnew: head.attributes !== before.attributes }
  }
  const predecessors = before && predecessorsAfter(before)
  const begun = newHead(key, doc as Doc, {
    type,
    base,
    predecessors,
    access,
    suspended: suspended ?? undefined,
    lossAt,
  })
  return { kind: 'begin', head: describedHead({ ...begun, version }, doc as Doc, { wanted }), isDescribedAnew: true }
}

interface Described {
  readonly wanted: Wanted
  readonly changed?: Partial<DocumentAttributes>
}

/** The head with what has changed in its attributes: the same text if nothing has. */
export function describedHead(head: DocumentHead, doc: Doc, { wanted, changed = {} }: Described): DocumentHead {
  const listed = listingOf(head)
  const names = [...Object.keys(listed?.fields ?? {}), ...wanted.fields]
  if (names.length === 0 && Object.keys(changed).length === 0) return head
  const fields = Object.fromEntries(names.map((name) => [name, plainValueOf(doc.find([name]))]))
  const listing = names.length === 0 ? undefined : { fields, ...(wanted.isShared && { at: head.version }) }
  return { ...head, attributes: writeDocumentAttributes({ ...documentAttributes(head), ...changed }, listing) }
}

/** The head of a document that begins behind a version. */
export function newHead(key: DocumentKey, { incarnation }: Doc, of: DocumentAttributes): DocumentHead {
  const { base } = of
  const attributes = writeDocumentAttributes(of)
  // Earlier versions belong to another incarnation.
  return { key, version: base, incarnation, deleted: false, attributes, snapshotVersion: 0, compactedVersion: base }
}
