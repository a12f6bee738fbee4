/** Attributes of documents and log entries in the store, as JSON. Only this file reads and writes them. */
import type { ActorId } from '@joinery/core'
import type { DocumentHead, ListedValue, LogEntry } from '@joinery/sync'
import type { Grants } from '../permissions/grant.ts'
import { type Invitation, NO_GRANTS } from '../permissions/grant.ts'
import type { DocumentState, DocumentType, LoggedOperation, Operation } from '../types.ts'

/** The values that lists show of a document, by field name or path. */
export type ListedFields = Readonly<Record<string, ListedValue>>

/** The field values that document lists display, cached in the document's attributes. */
export interface Listing {
  readonly fields: ListedFields
  /** Absent in format 1, which has null for arrays, rich text and paths. */
  readonly format?: 2
  /**
   * The version that `fields` reflects. Set only on a shared store, where `fields` can become stale: a server that
   * loaded the document before it joined a list may write without updating them.
   */
  readonly at?: number | undefined
}

/** A version that compaction must keep. See `holds.ts`. */
export interface Hold {
  readonly branch: string
  readonly version: number
  /** The time of the last renewal. */
  readonly atMs: number
}

export interface DocumentAttributes {
  readonly type: DocumentType
  /** The version before the incarnation began. Smaller versions belong to earlier incarnations. */
  readonly base: number
  /** All earlier incarnations, if they are known. */
  readonly predecessors?: readonly string[] | undefined
  /** The last version before the latest repair. Clients cannot resume from this version or an earlier one. */
  readonly repairedAt?: number
  /** The greatest version that a repair has given to changes whose own versions were lost. They may be older. */
  readonly arrivedBy?: number
  /** Identifies the latest data loss: the version before the repair, or the time of recovery. See `successor.ts`. */
  readonly lossAt?: number | undefined
  /** The roles that the document grants. Every change is a log entry. Absent only in data of 0.4.0 or earlier. */
  readonly access?: Grants | undefined
  readonly invitations?: readonly Invitation[] | undefined
  /** Grants awaiting an owner's confirmation, if the document was closed after a restore. */
  readonly suspended?: Grants | undefined
  /** Only in data of earlier releases. */
  readonly holds?: readonly Hold[] | undefined
  /** When deleted content or a log entry may expire next, or null if none will. Absent if that is not known. */
  readonly expiresAtMs?: number | null | undefined
}

/** Serializes document attributes. `listed` comes last, so that the others can be parsed without it. */
export function writeDocumentAttributes(attributes: DocumentAttributes, listed?: Listing): string {
  return JSON.stringify({ ...attributes, ...(listed && { listed: { ...listed, last: true } }) })
}

/** Marks the start of the listing in the serialized attributes. No other object uses this key. */
const LISTED = ',"listed":{'
/** The suffix of the serialized `listed` attribute. It ends the JSON unless an older server appended more. */
const LAST = ',"last":true}}'

/** Returns the document's cached list fields, or undefined if it is not in any list. */
export function listingOf({ attributes }: Pick<DocumentHead, 'attributes'>): Listing | undefined {
  const at = attributes.indexOf(LISTED)
  if (at < 0 || !attributes.endsWith(LAST)) return undefined
  return (JSON.parse(`{${attributes.slice(at + 1)}`) as { listed: Listing }).listed
}

/** Returns the cached list fields, or undefined if they are missing or another server's write left them stale. */
export function currentListing(head: Pick<DocumentHead, 'attributes' | 'version'>): ListedFields | undefined {
  const listing = listingOf(head)
  if (listing === undefined || (listing.at !== undefined && listing.at !== head.version)) return undefined
  if (listing.format === 2) return listing.fields
  return Object.fromEntries(Object.entries(listing.fields).filter(([, value]) => value !== null))
}

/** Removes the listing from serialized attributes. */
export function withoutListing(attributes: string): string {
  const end = attributes.indexOf(LISTED)
  if (end < 0) return attributes
  if (attributes.endsWith(LAST)) return `${attributes.slice(0, end)}}`
  return JSON.stringify({ ...(JSON.parse(attributes) as object), listed: undefined })
}

/** Returns whether two heads have equal attributes, ignoring the listing. */
export function isSameButListing(
  one: Pick<DocumentHead, 'attributes'>,
  other: Pick<DocumentHead, 'attributes'>,
): boolean {
  return withoutListing(one.attributes) === withoutListing(other.attributes)
}

/** Caches parsed attributes by JSON string. Most documents share one string, and each edit reads it repeatedly. */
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

/** The version before the first entry of the log. */
export function beginOf(head: DocumentHead): number {
  return Math.max(head.compactedVersion, documentAttributes(head).base)
}

/** Returns a document's grants, or those at its deletion. Undefined if there is no document and none has left any. */
export function grantsOf(head: DocumentHead | undefined): Grants | undefined {
  return head && (documentAttributes(head).access ?? (head.deleted ? undefined : NO_GRANTS))
}

/** Returns the suspended grants of a document that is still closed after a restore; otherwise undefined. */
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

/** The range of one actor's dots that a log entry added. */
export type Arrived = readonly [actor: ActorId, first: number, last: number]

interface EntryAttributes {
  readonly node: string
  readonly time: string
  readonly op: Operation
  /** The dots recovered from a client's snapshot. See `recovery.ts`. */
  readonly arrived?: readonly Arrived[]
  /** The authenticated user or device that sent the change, and so owns its actor. See `arrivals.ts`. */
  readonly subject?: string | undefined
  /** The authenticated sender, if it does not own the actor: HTTP requests write as the server's actor. */
  readonly by?: string | undefined
  /** The branch of requests that contains the change. See `content/since/branches.ts`. */
  readonly branch?: string | undefined
}

export function writeEntryAttributes(attributes: EntryAttributes): string {
  return JSON.stringify(attributes)
}

type Sender = Pick<EntryAttributes, 'node' | 'subject'>

/** For each sender, the attributes of a change before and after its time. */
const aroundTime = new WeakMap<Sender, readonly string[]>()

/** Returns the attributes of a session's change. Serializes them only once for each sender. */
export function changeAttributes(sender: Sender, time: string): string {
  let parts = aroundTime.get(sender)
  if (parts === undefined) {
    const { node, subject } = sender
    parts = writeEntryAttributes({ node, time: '', op: { type: 'change' }, subject }).split(',"time":""')
    aroundTime.set(sender, parts)
  }
  return `${parts[0]},"time":"${time}"${parts[1]}`
}

export function arrivedWith({ attributes }: LogEntry): readonly Arrived[] {
  return (JSON.parse(attributes) as EntryAttributes).arrived ?? []
}

/** Returns the subject that sent an entry. Most entries have none, so a substring test avoids parsing them. */
export function subjectOf({ attributes }: LogEntry): string | undefined {
  return attributes.includes('"subject":') ? (JSON.parse(attributes) as EntryAttributes).subject : undefined
}

export function branchOf({ attributes }: LogEntry): string | undefined {
  return attributes.includes('"branch":') ? (JSON.parse(attributes) as EntryAttributes).branch : undefined
}

/** Returns whether a server created the change for an HTTP request. Client changes have the op type `change`. */
export function isOfServer({ attributes }: LogEntry): boolean {
  return !attributes.includes('"op":{"type":"change"}')
}

/** Saved versions also have the op type `none`, but carry content. */
const EMPTY_CHANGE_BYTES_MAX = 1_024

/** Whether an entry changes a role or an invitation, or is an empty change of the server. */
export function isAdministrative({ attributes, change }: Pick<LogEntry, 'attributes' | 'change'>): boolean {
  const type = (JSON.parse(attributes) as Partial<EntryAttributes>).op?.type
  return type === 'access' || type === 'invitation' || (type === 'none' && change.length <= EMPTY_CHANGE_BYTES_MAX)
}

/** Matches the end of a client change's attributes and captures the sender. */
const SENDER = /"op":\{"type":"change"\},"subject":"([^"\\]*)"\}$/

/** Returns the author of a change, if recorded. Avoids parsing JSON for nearly all entries. */
export function authorNameOf(entry: LogEntry): string | undefined {
  const { attributes } = entry
  if (!attributes.includes('"subject":') && !attributes.includes('"by":')) return undefined
  return SENDER.exec(attributes)?.[1] ?? authorOf(entry).author
}

/** Returns a change's authenticated author, if any, its node and the time it was stored. */
export function authorOf({ attributes }: LogEntry): Pick<EntryAttributes, 'node' | 'time'> & {
  readonly author: string | undefined
} {
  const { subject, by, node, time } = JSON.parse(attributes) as EntryAttributes
  return { author: subject ?? by, node, time }
}

/** Replaces a name wherever an entry's attributes say who sent the change, or who gave or got a role. */
export function withNameReplaced(attributes: string, name: string, replacement: string): string {
  if (!attributes.includes(JSON.stringify(name))) return attributes
  const replaced = (members: object, naming: readonly string[]) =>
    Object.fromEntries(
      Object.entries(members).map(([key, value]) => [
        key,
        naming.includes(key) && value === name ? replacement : value,
      ]),
    )
  const entry = JSON.parse(attributes) as EntryAttributes
  const isSharing = entry.op.type === 'access' || entry.op.type === 'invitation'
  const op = isSharing ? replaced(entry.op, ['who', 'by']) : entry.op
  return JSON.stringify({ ...replaced(entry, ['subject', 'by']), op })
}

export function loggedOperation(entry: LogEntry): LoggedOperation {
  const { node, time, op } = JSON.parse(entry.attributes) as EntryAttributes
  return { version: entry.version, node, time, op }
}
