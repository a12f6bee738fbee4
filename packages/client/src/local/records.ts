/** Keys and formats of the metadata that the client stores alongside its documents. */
import { type ActorId, isSeedActor } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import type { AccessState, DocumentKey, Outgoing } from '@joinery/sync'
import type { RefusedEdit } from '../document/types.ts'

/** An actor previously used on this device, and the highest counter that the server has stored for it. */
export interface FormerActor {
  readonly actor: ActorId
  readonly stored: number
  /** For a tab's actor, the storage epoch in which it may be reused. */
  readonly epoch?: string
}

export interface DocRecord {
  /** The generation of the stored copy, incremented when it is replaced. Other generations are obsolete. */
  readonly generation: number
  readonly actor: ActorId
  /** The epoch of the storage in which the actor may write. */
  readonly epoch: string
  /** The highest counter that the server has acknowledged for `actor`. */
  readonly stored: number
  readonly storedAtMs?: number
  /** The id of the server store that was last known to hold this incarnation of the document. */
  readonly storeId?: string
  /** Whether the changes were timestamped by a clock that had been checked against the server's. */
  readonly timed?: boolean
  /** When the document was last opened, by the device's clock. */
  readonly openedAtMs?: number
  readonly former: readonly FormerActor[]
  /** Changes whenever provisional changes are removed. */
  readonly removal?: string | undefined
  /** The permissions last reported by the server. */
  readonly access?: AccessState
}

/** Returns the record's updated counters after the server has acknowledged `changes`. */
export function withStored(
  { stored, epoch, former }: DocRecord,
  writer: ActorId,
  changes: readonly Pick<Outgoing, 'actor' | 'last'>[],
): Pick<DocRecord, 'stored' | 'former'> {
  const latest = new Map(former.map((each) => [each.actor, each]))
  let own = stored
  for (const { actor, last } of changes) {
    if (actor === writer) own = Math.max(own, last)
    else {
      // A seed's actor gets no epoch, so that no tab reuses it.
      const known = latest.get(actor) ?? (isSeedActor(actor) ? {} : { epoch })
      latest.set(actor, { ...known, actor, stored: last })
    }
  }
  return { stored: own, former: [...latest.values()] }
}

/** A refused edit as it is stored and exported. */
export interface ParkedEdit extends RefusedEdit {
  /** The encoded change, in base64. */
  readonly change: string
}

export const EPOCH_NAME = 'client/epoch'
/** A fake epoch for an actor that may have sent unwritten changes. Keeps even old releases from reusing the actor. */
export const AHEAD_EPOCH = 'ahead'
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

export function parkedPrefix(tenant: string, id: string): string {
  return `client/parked/${JSON.stringify([tenant, id])}/`
}

export function parkedName(tenant: string, id: string, generation: number): string {
  return `${parkedPrefix(tenant, id)}${generation}`
}

export function undoName(tenant: string, id: string): string {
  return `client/undo/${JSON.stringify([tenant, id])}`
}

/** Returns the key under which the device's first and last user are stored. */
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
    refuse('CLIENT_STORAGE', 'invalid document record in storage')
  }
  return record as DocRecord
}

export function readParked(text: string): readonly ParkedEdit[] {
  const edits = parse(text)
  return Array.isArray(edits) ? edits : refuse('CLIENT_STORAGE', 'invalid refused edits in storage')
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (cause) {
    return refuse('CLIENT_STORAGE', `invalid JSON in storage: ${String(cause)}`)
  }
}
