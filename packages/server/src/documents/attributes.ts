/** Attributes of documents and log entries in the store, as JSON. Only this file reads and writes them. */
import type { ActorId } from '@joinery/core'
import type { DocumentHead, LogEntry, PlainValue } from '@joinery/sync'
import type { Grants } from '../permissions/permissions.ts'
import type { Invitation } from '../sharing.ts'
import type { DocumentState, DocumentType, LoggedOperation, Operation } from '../types.ts'

/** Root fields of a document with plain values, by name. */
export type ListedFields = Readonly<Record<string, PlainValue>>

/** What lists show of a document. */
export interface Listing {
  readonly fields: ListedFields
  /**
   * The version that these are of. Only where several servers share a store: one that had loaded the document before it was in a list writes to it without
   * renewing them.
   */
  readonly at?: number | undefined
}

export interface DocumentAttributes {
  readonly type: DocumentType
  /** The version before the incarnation began. Smaller versions belong to earlier incarnations. */
  readonly base: number
  /** All earlier incarnations, if they are known. */
  readonly predecessors?: readonly string[] | undefined
  /** The last version before its last repair. Log positions up to it do not say what a client has. */
  readonly repairedAt?: number
  /** Identifies its last loss of changes: the version before that repair, or the time when it came back. See `successor.ts`. */
  readonly lossAt?: number | undefined
  /** The roles that the document grants. Each change of them is an entry of the log. */
  readonly access?: Grants | undefined
  readonly invitations?: readonly Invitation[] | undefined
  /** Of a document that was closed after a restore: the grants that an owner has yet to confirm. */
  readonly suspended?: Grants | undefined
}

/** @param listed comes last, so that the rest can be read without it. */
export function writeDocumentAttributes(attributes: DocumentAttributes, listed?: Listing): string {
  return JSON.stringify({ ...attributes, ...(listed && { listed: { ...listed, last: true } }) })
}

/** How the part begins that differs from document to document. Nothing else has an object under this name. */
const LISTED = ',"listed":{'
/** How it ends, unless a server of an earlier release has added something behind it. */
const LAST = ',"last":true}}'

/** What lists show of a document; undefined where it is in none. */
export function listingOf({ attributes }: Pick<DocumentHead, 'attributes'>): Listing | undefined {
  const at = attributes.indexOf(LISTED)
  if (at < 0 || !attributes.endsWith(LAST)) return undefined
  return (JSON.parse(`{${attributes.slice(at + 1)}`) as { listed: Listing }).listed
}

/** What lists show of a document, unless another server has written to it without renewing that. */
export function currentListing(head: Pick<DocumentHead, 'attributes' | 'version'>): ListedFields | undefined {
  const listing = listingOf(head)
  return listing?.at === undefined || listing.at === head.version ? listing?.fields : undefined
}

/** The same without what lists show of the document. */
export function withoutListing(attributes: string): string {
  const end = attributes.indexOf(LISTED)
  if (end < 0) return attributes
  if (attributes.endsWith(LAST)) return `${attributes.slice(0, end)}}`
  return JSON.stringify({ ...(JSON.parse(attributes) as object), listed: undefined })
}

/** Whether two versions of a document differ at most in what lists show of it. */
export function isSameButListing(
  one: Pick<DocumentHead, 'attributes'>,
  other: Pick<DocumentHead, 'attributes'>,
): boolean {
  return withoutListing(one.attributes) === withoutListing(other.attributes)
}

/** Parsed attributes by text. Nearly all documents have the same, and they are needed several times for each edit. */
const known = new Map<string, DocumentAttributes>()
const KNOWN_MAX = 256

export function documentAttributes({ attributes: all }: Pick<DocumentHead, 'attributes'>): DocumentAttributes {
  const attributes = withoutListing(all)
  let read = known.get(attributes)
  if (read === undefined) {
    read = JSON.parse(attributes) as DocumentAttributes
    if (known.size === KNOWN_MAX) known.clear()
    known.set(attributes, read)
  }
  return read
}

/** The roles that a document grants, or granted until it was deleted; undefined for none. */
export function grantsOf(head: DocumentHead | undefined): Grants | undefined {
  return head && documentAttributes(head).access
}

/** Undefined unless the document was closed after a restore, and has not been reopened. */
export function suspendedOf(head: DocumentHead | undefined): Grants | undefined {
  return head && documentAttributes(head).suspended
}

const NO_INVITATIONS: readonly Invitation[] = []

export function invitationsOf(head: DocumentHead): readonly Invitation[] {
  return documentAttributes(head).invitations ?? NO_INVITATIONS
}

export function stateOf(head: DocumentHead, storeId: string): DocumentState {
  const { type } = documentAttributes(head)
  return { id: head.key.id, type, version: head.version, incarnation: head.incarnation, storeId }
}

/** Dots of an actor that arrived with an entry. */
export type Arrived = readonly [actor: ActorId, first: number, last: number]

interface EntryAttributes {
  readonly node: string
  readonly time: string
  readonly op: Operation
  /** The dots that a recovered snapshot brought back: see `recovery.ts`. */
  readonly arrived?: readonly Arrived[]
  /** Who sent the change, where somebody vouches for more than the tenant. Its actor belongs to them: see `arrivals.ts`. */
  readonly subject?: string | undefined
  /** The same for a request over HTTP, whose change is made by the actor of the server. */
  readonly by?: string | undefined
}

export function writeEntryAttributes(attributes: EntryAttributes): string {
  return JSON.stringify(attributes)
}

export function arrivedWith({ attributes }: LogEntry): readonly Arrived[] {
  return (JSON.parse(attributes) as EntryAttributes).arrived ?? []
}

/** Who sent an entry. Most entries say nothing of it, so they are not parsed. */
export function subjectOf({ attributes }: LogEntry): string | undefined {
  return attributes.includes('"subject":') ? (JSON.parse(attributes) as EntryAttributes).subject : undefined
}

/** Whether a server made the change, for a request over HTTP. Clients send changes whole, of which the entry says nothing else. */
export function isOfServer({ attributes }: LogEntry): boolean {
  return !attributes.includes('"op":{"type":"change"}')
}

/** How the entry of a client's change ends, if it names the sender. */
const SENDER = /"op":\{"type":"change"\},"subject":"([^"\\]*)"\}$/

/** The name of who made a change; undefined for none. Nearly all entries need not be parsed. */
export function authorNameOf(entry: LogEntry): string | undefined {
  const { attributes } = entry
  if (!attributes.includes('"subject":') && !attributes.includes('"by":')) return undefined
  return SENDER.exec(attributes)?.[1] ?? authorOf(entry).author
}

/** Who made a change, where somebody vouches for more than the tenant, and when it was stored. */
export function authorOf({ attributes }: LogEntry): Pick<EntryAttributes, 'node' | 'time'> & {
  readonly author: string | undefined
} {
  const { subject, by, node, time } = JSON.parse(attributes) as EntryAttributes
  return { author: subject ?? by, node, time }
}

export function loggedOperation(entry: LogEntry): LoggedOperation {
  const { node, time, op } = JSON.parse(entry.attributes) as EntryAttributes
  return { version: entry.version, node, time, op }
}
