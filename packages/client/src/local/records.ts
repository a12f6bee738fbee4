/** Names and forms of the values that the client keeps in the storage beside the documents. */
import { type ActorId, isSeedActor } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import type { AccessState, DocumentKey, Outgoing } from '@joinery/sync'
import type { RefusedEdit } from '../document-types.ts'

/** An actor that wrote here before, and how much of its changes the server has. */
export interface FormerActor {
  readonly actor: ActorId
  readonly stored: number
  /** The epoch of the storage in which it may write again, where it was that of a tab. */
  readonly epoch?: string
}

export interface DocRecord {
  /** The generation that counts; others are left over. */
  readonly generation: number
  readonly actor: ActorId
  /** The epoch of the storage in which the actor may write. */
  readonly epoch: string
  /** The last dot of the actor that the server has stored, as far as it said. */
  readonly stored: number
  readonly storedAtMs?: number
  /** The server's store that last had this incarnation. */
  readonly storeId?: string
  /** Whether the times of its changes are those of a clock that was compared with the server's. */
  readonly timed?: boolean
  /** By the device's clock. */
  readonly openedAtMs?: number
  readonly former: readonly FormerActor[]
  /** What the server let this device do when it said so last. */
  readonly access?: AccessState
}

/** The record once the server has stored these changes as well. */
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
      // No tab writes under the actor of a seed.
      const known = latest.get(actor) ?? (isSeedActor(actor) ? {} : { epoch })
      latest.set(actor, { ...known, actor, stored: last })
    }
  }
  return { stored: own, former: [...latest.values()] }
}

/** A refused edit as it is stored and exported. */
export interface ParkedEdit extends RefusedEdit {
  /** The change as it is encoded, base64. */
  readonly change: string
}

export const EPOCH_NAME = 'client/epoch'
/** The epoch of an actor that may be ahead of the log. No storage has it, so no release uses that actor again. */
export const AHEAD_EPOCH = 'ahead'
export const CLOCK_NAME = 'client/clock'
/** In place of a correction of the clock: the storage is new, and nothing in it was ever sent. */
export const NO_CONTACT = 'no contact'
/** What the first connection found the clock to be wrong by. */
export const FIRST_OFFSET_NAME = 'client/clock/first'

/** What the names of the nodes of all tenants begin with. */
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

/** Who uses the device. */
export function userName(tenant: string): string {
  return `client/user/${JSON.stringify(tenant)}`
}

/** The documents that the client may open, as the server said last. */
export function sharedName(tenant: string): string {
  return `client/shared/${JSON.stringify(tenant)}`
}

/** What lists of a collection showed last. */
export function listName(tenant: string, collection: string): string {
  return `client/list/${JSON.stringify([tenant, collection])}`
}

/** Where a generation of a document is kept. */
export function documentKey(tenant: string, id: string, generation: number): DocumentKey {
  return { tenant, id: `${generation}/${id}` }
}

export function writeRecord(record: DocRecord): string {
  return JSON.stringify(record)
}

/** Throws `CLIENT_STORAGE` for what this client cannot have written. */
export function readRecord(text: string): DocRecord {
  const record = parse(text) as Partial<DocRecord> | undefined
  if (typeof record?.generation !== 'number' || typeof record.actor !== 'string' || !Array.isArray(record.former)) {
    refuse('CLIENT_STORAGE', 'the record of a document cannot be read')
  }
  return record as DocRecord
}

export function readParked(text: string): readonly ParkedEdit[] {
  const edits = parse(text)
  return Array.isArray(edits) ? edits : refuse('CLIENT_STORAGE', 'parked edits cannot be read')
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (cause) {
    return refuse('CLIENT_STORAGE', `not JSON: ${String(cause)}`)
  }
}
