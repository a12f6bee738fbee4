/** Keys and formats of the metadata that the client stores alongside its documents. */

import type { ActorId } from '@joinery/core'
import { explain } from '@joinery/core/internal'
import { refuse } from '@joinery/http-client/common'
import type { AccessState, DocumentKey } from '@joinery/sync'
import type { RefusedEdit } from './types.ts'

/** An actor whose changes are in the log, and the highest counter that the server has stored for it. */
interface StoredActor {
  readonly actor: ActorId
  readonly stored: number
  /** The epoch of the storage in which the actor may be reused. */
  readonly epoch?: string
}

/** The part of a record in which the last writer wins. */
export interface DocFacts {
  /** The document's type on the server. */
  readonly type?: string
  readonly storedAtMs?: number
  /** The id of the server store that was last known to hold this incarnation of the document. */
  readonly storeId?: string
  /** Whether the changes were timestamped by a clock that had been checked against the server's. */
  readonly timed?: boolean
  /** Set once a page with direct connections has stored a change of another node as a pending one. */
  readonly provisional?: true
  /** When the document was last opened, by the device's clock. */
  readonly openedAtMs?: number
  /** The permissions last reported by the server. */
  readonly access?: AccessState
}

/** Describes a stored document. Its own actor is that of the replica that wrote it last. */
export interface DocRecord extends DocFacts, Required<StoredActor> {
  /** The generation of the stored copy, incremented when it is replaced. Other generations are obsolete. */
  readonly generation: number
  readonly former: readonly StoredActor[]
  /** By actor, the last pending change that a replacement has removed. */
  readonly removed?: Readonly<Record<ActorId, number>>
  /** Changes whenever the stashed edits do. Stored names call them "parked". */
  readonly parked?: string | undefined
}

export function actorsOf(record: DocRecord | undefined): readonly StoredActor[] {
  return record ? [{ actor: record.actor, stored: record.stored, epoch: record.epoch }, ...record.former] : []
}

/** Returns the highest counter of an actor that the server is known to have stored. */
export function storedOf(record: DocRecord | undefined, actor: ActorId): number {
  return (record?.actor === actor ? record : record?.former.find((each) => each.actor === actor))?.stored ?? 0
}

/** Whether a replacement has removed a change. A power cut can bring it back into the write-ahead log. */
export function isRemoved(record: DocRecord | undefined, { actor, last }: { actor: ActorId; last: number }): boolean {
  return last <= (record?.removed?.[actor] ?? 0)
}

/** A refused edit as it is stored and exported. */
export interface StashedEdit extends RefusedEdit {
  /** The encoded change, in base64. */
  readonly change: string
}

export const EPOCH_NAME = 'client/epoch'
export const CLOCK_NAME = 'client/clock'
/** Stored instead of a clock offset while the storage is new and nothing in it has ever been sent. */
export const NO_CONTACT = 'no contact'
/** Key of the clock offset measured on the first connection. */
export const FIRST_OFFSET_NAME = 'client/clock/first'

/** Key prefix of the node ids, one per tenant. */
export const NODES_PREFIX = 'client/node/'

export function nodeName(tenant: string): string {
  return `${NODES_PREFIX}${JSON.stringify(tenant)}`
}

export function recordName(tenant: string, id: string): string {
  return `client/doc/${JSON.stringify([tenant, id])}`
}

export function stashedPrefix(tenant: string, id: string): string {
  return `client/parked/${JSON.stringify([tenant, id])}/`
}

/** Splits the value under `leftName` into changes and updates, each in base64. */
export function readLeft(text = ''): string[][] {
  return text.split(';').map((list) => list.match(/[^,]+/g) ?? [])
}

/** Returns the key of imported pending changes that the log may lack, and of the updates that they may need. */
export function leftName(tenant: string, id: string): string {
  return `client/left/${JSON.stringify([tenant, id])}`
}

export function signaturesPrefix(tenant: string, id: string): string {
  return `client/signatures/${JSON.stringify([tenant, id])}/`
}

export function undoName(tenant: string, id: string): string {
  return `client/undo/${JSON.stringify([tenant, id])}`
}

/** Returns the key under which the device's users are stored. */
export function userName(tenant: string): string {
  return `client/user/${JSON.stringify(tenant)}`
}

/** Returns the key of the cached list of documents that the client may open. */
export function sharedName(tenant: string): string {
  return `client/shared/${JSON.stringify(tenant)}`
}

/** Returns the key of a collection's cached rows. */
export function listName(tenant: string, collection: string): string {
  return `client/list/${JSON.stringify([tenant, collection])}`
}

/** Returns the store key of one generation of a document. */
export function documentKey(tenant: string, id: string, generation: number): DocumentKey {
  return { tenant, id: `${generation}/${id}` }
}

export function writeRecord(record: DocRecord): string {
  return JSON.stringify(record)
}

/** Parses a document record. Throws `CLIENT_STORAGE` if it is malformed. */
export function readRecord(text: string): DocRecord {
  const record = parse(text) as Partial<DocRecord> | undefined
  if (typeof record?.generation !== 'number' || typeof record.actor !== 'string' || !Array.isArray(record.former)) {
    refuse('CLIENT_STORAGE', explain('invalid document record in storage') ?? 'damaged record')
  }
  return record as DocRecord
}

export function readStashed(text: string): readonly StashedEdit[] {
  const edits = parse(text)
  return Array.isArray(edits)
    ? edits
    : refuse('CLIENT_STORAGE', explain('invalid refused edits in storage') ?? 'damaged record')
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (cause) {
    return refuse('CLIENT_STORAGE', explain(`invalid JSON in storage: ${String(cause)}`) ?? 'damaged record')
  }
}
