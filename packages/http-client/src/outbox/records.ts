/**
 * The records that the outbox persists in the queue. Entry keys sort in sending order:
 *
 *     meta                  queue owner, counters, clock offset
 *     document/ID           last known server value
 *     entry/0000000000042   a queued request, by the sequence number of its first operation
 *     refused/000...        a refused request, by its handle
 *     seal                  the request that is in flight or about to be sent
 */
import type { JsonValue } from '@joinery/core'
import type { DocumentType, Operation } from '@joinery/sync'
import type { Problem } from '../errors.ts'
import type { WireRequest } from '../http/transport.ts'

/** Identifies the server state that an edit is based on. `version` is 0 if the document was never fetched. */
export interface Base {
  readonly version: number
  readonly storeId: string
  readonly incarnation: string
}

export const NOTHING_SEEN: Base = { version: 0, storeId: '', incarnation: '' }

/** Version 0 of an incarnation is the empty document, which is a base like any other. */
export const isBlind = ({ incarnation }: Base): boolean => incarnation === ''

export function sameBase(a: Base, b: Base): boolean {
  return a.version === b.version && a.storeId === b.storeId && a.incarnation === b.incarnation
}

/** Each operation has its own sequence number, so that an entry can be split across requests at any point. */
interface EntryBase {
  /** The first operation's sequence number. Adding `Meta.shift` gives the `SEQ` used in idempotency keys. */
  uid: number
  readonly id: string
  /** Send this entry in its own request, because a batch that contained it was refused. */
  alone?: boolean
  /** The number of times that the entry was resent with a new base version. */
  reissued?: number
  /** When the entry was queued, by the local clock. Entries of earlier releases have none. */
  readonly madeAtMs?: number
}

export interface OpsEntry extends EntryBase {
  readonly kind: 'ops'
  readonly type: DocumentType
  ops: readonly Operation[]
  /** The timestamp for writes that do not specify one, in microseconds. 0 leaves it to the server. */
  micros: number
  /** Whether the timestamp has already been corrected to the server's clock. */
  restamped?: boolean
  since: Base
  /** Whether `since` was advanced to a version that the author had not seen. */
  moved?: boolean
  /** The branch that the request names. Entries of earlier releases have none. */
  branch?: string | undefined
  /** Whether the entry has positions that could not be translated to ids and so are valid only at `since`. */
  positional?: boolean
  /** For the view: `ops` with positions in the known value, if that is newer than `since`. */
  shown?: readonly Operation[] | undefined
}

export const shownOps = ({ ops, shown }: OpsEntry): readonly Operation[] => shown ?? ops

export interface PutEntry extends EntryBase {
  readonly kind: 'put'
  readonly type: DocumentType
  readonly value: JsonValue
  /** Entries of earlier releases have none. */
  readonly since?: Base
}

export interface RemoveEntry extends EntryBase {
  readonly kind: 'remove'
}

export type Entry = OpsEntry | PutEntry | RemoveEntry

/** Returns how many sequence numbers an entry uses. */
export function lengthOf(entry: Entry): number {
  return entry.kind === 'ops' ? entry.ops.length : 1
}

/** Returns an entry's public handle: its last sequence number, which is stable when the entry is trimmed. */
export function handleOf(entry: Entry): number {
  return entry.uid + lengthOf(entry) - 1
}

/** An element inserted by the in-flight request. `ref` is its temporary id until the server assigns one. */
export interface Created {
  readonly ref: string
  readonly value: JsonValue
}

/**
 * A request in its final wire form. It is persisted before sending and never modified: the server can deduplicate a
 * retry, even after a client restart, only if its key and body are identical.
 */
export interface Seal {
  readonly id: string
  /** The sequence number of the request's last operation. */
  readonly upTo: number
  readonly request: WireRequest
  /** The elements that the request inserts into an `rga` or `text`, except those that it also deletes. */
  readonly created?: readonly Created[]
  /** The parts of the document that the request modifies, used to find queued requests that depend on it. */
  readonly touched: readonly string[]
}

export interface RefusedRecord {
  readonly entry: Entry
  readonly problem: Problem
  readonly atMs: number
}

/** The last known state of a document on the server. */
export interface DocumentRecord {
  readonly id: string
  readonly type: DocumentType
  readonly base: Base
  /** The value at `base`. While there is a `newer` one, it also contains this client's accepted operations. */
  readonly value: JsonValue
  /** A later state that the view does not show yet, because queued operations depend on parts that differ in it. */
  readonly newer?: { readonly base: Base; readonly value: JsonValue } | undefined
  /** Element ids, packed; absent when they are not known. */
  readonly ids?: readonly PackedIds[] | undefined
  /** Whether this incarnation of the document was deleted. */
  readonly deleted?: boolean
  /** For queued insertions after a deleted element: maps that element's id to its nearest surviving predecessor. */
  readonly anchors?: Readonly<Record<string, string | null>> | undefined
  /** The last version returned by `get` or `pull`. Responses to writes advance `base` but not this. */
  readonly told?: Base | undefined
  /** Tracks local writes accepted while more were queued: the resulting version and the parts they modified. */
  readonly own?:
    | {
        readonly base: Base
        /** The version on which the last of them was based, if it was on the branch. */
        readonly since?: Base | undefined
        readonly touched: readonly string[]
        /** In a `doc` or `ormap`, nobody else wrote between this version and `base`. */
        readonly aloneSince?: number | undefined
      }
    | undefined
}

/** A single `counter@actor` id, or a run of consecutive ids given as its first id and its length. */
export type PackedIds = string | readonly [first: string, count: number]

export interface Meta {
  readonly tenant: string
  readonly nodeId: string
  /** The next sequence number to assign. */
  nextUid: number
  /** Added to a local sequence number to get the wire `SEQ`. Increased if the server has seen a higher `SEQ`. */
  shift: number
  /** Server time minus local time, as learned from the last `CLOCK_SKEW` error. */
  offsetMs: number
  /** The last timestamp assigned to a write. */
  lastMicros: number
  /** The name of this queue's branch. */
  branch?: string
  /** Operations up to this sequence number may have been stored with another body. Set only by 0.4.0. */
  uncertainUpTo?: number
}

export const META_KEY = 'meta'
export const SEAL_KEY = 'seal'
const ENTRY = 'entry/'
const REFUSED = 'refused/'
const DOCUMENT = 'document/'

export function entryKey(uid: number): string {
  return ENTRY + pad(uid)
}

export function refusedKey(handle: number): string {
  return REFUSED + pad(handle)
}

export function documentKey(id: string): string {
  return DOCUMENT + id
}

function pad(value: number): string {
  return String(value).padStart(16, '0')
}

/** The parsed contents of a queue. */
export interface Contents {
  readonly meta: Meta | undefined
  readonly seal: Seal | undefined
  readonly entries: readonly Entry[]
  readonly refused: readonly RefusedRecord[]
  readonly documents: readonly DocumentRecord[]
}

/** Parses the result of `Queue.read`. */
export function parseRecords(records: ReadonlyMap<string, string>): Contents {
  const below = <T>(prefix: string): T[] =>
    [...records]
      .filter(([key]) => key.startsWith(prefix))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, value]) => JSON.parse(value) as T)
  const one = <T>(key: string): T | undefined => {
    const value = records.get(key)
    return value === undefined ? undefined : (JSON.parse(value) as T)
  }
  return {
    meta: one<Meta>(META_KEY),
    seal: one<Seal>(SEAL_KEY),
    entries: below<Entry>(ENTRY),
    refused: below<RefusedRecord>(REFUSED),
    documents: below<DocumentRecord>(DOCUMENT),
  }
}
