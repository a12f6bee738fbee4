/**
 * What the tabs of a document tell each other. Tabs of different releases talk to each other while a page is left open over a deployment, so
 * names stay as they are.
 */

import type { ActorId } from '@joinery/core'
import type { AccessState, AuthorName, Peers, SessionRefusal } from '@joinery/sync'
import type { EventFrame } from '@joinery/sync/internal'
import type { ParkedEdit } from '../local/records.ts'
import type { ServerContact } from '../storage-provider.ts'

/** From a tab to the document leader. */
export type ToLeader =
  | { readonly is: 'hello' }
  /** From now on this tab writes under this actor, and has so much. */
  | {
      readonly is: 'follow'
      readonly actor: ActorId
      readonly incarnation: string
      readonly known: readonly (readonly [ActorId, number])[]
    }
  /** @param life names the state that they belong to. */
  | { readonly is: 'changes'; readonly life: string; readonly changes: readonly Uint8Array[] }
  /** Edits of a state that is gone, to be parked: `durable` names them by their ids. */
  | { readonly is: 'aside'; readonly edits: readonly ParkedEdit[] }
  /** Changes that pages left behind when they ended. */
  | { readonly is: 'left'; readonly changes: readonly Uint8Array[] }
  | { readonly is: 'present'; readonly state: Uint8Array }
  /** A one-off event. Tabs of earlier releases ignore it. */
  | { readonly is: 'broadcast'; readonly id: string; readonly payload: Uint8Array }
  | { readonly is: 'retry' | 'discard' | 'leave' }
  /** Ask the server whether the user has a role by now. Tabs of earlier releases ignore it. */
  | { readonly is: 'ask-role' }
  /** Retries or discards one edit. Only where the document leader `settles`: those of earlier releases would do it for all. */
  | { readonly is: 'retry-one' | 'discard-one'; readonly edit: string }

/** From the document leader to the others. */
export type FromLeader =
  /** Actors that no tab writes under now, unless a lock says so. */
  | { readonly is: 'actors'; readonly actors: readonly ActorId[] }
  /** The actor cannot be had after all: take another. */
  | { readonly is: 'taken' }
  | StateMessage
  | { readonly is: 'changes'; readonly life: string; readonly bytes: Uint8Array }
  /** By last dot and actor. */
  | { readonly is: 'durable' | 'stored'; readonly names: readonly string[] }
  /** What this tab has decided about refused edits is done: the status before says what is left. */
  | { readonly is: 'discarded'; readonly failure: string | undefined }
  | { readonly is: 'peers'; readonly peers: Peers['peers'] }
  | { readonly is: 'event'; readonly frame: EventFrame }
  /** Whose changes are. */
  | { readonly is: 'authors'; readonly authors: readonly AuthorName[] }
  | LeaderStatus

export interface StateMessage {
  readonly is: 'state'
  /** Names the state among those that this document had. */
  readonly life: string
  readonly incarnation: string
  /** The document without what the server has not stored; where this is not all of it, what the tab lacks. */
  readonly base: readonly Uint8Array[]
  readonly unstored: readonly Uint8Array[]
  /** Whether this replaces what the tab has. */
  readonly anew: boolean
  /** Whether the dots of the state before went into this one. */
  readonly goesOn?: boolean
}

export interface LeaderStatus {
  readonly is: 'status'
  readonly live: boolean
  readonly pending: number
  /** The same as people count. Tabs of earlier releases do not say so. */
  readonly unsaved?: number
  readonly storedAtMs: number | undefined
  readonly refusal: { readonly code: SessionRefusal['code']; readonly message: string } | undefined
  readonly refused: readonly ParkedEdit[]
  /** What the server lets this device do. Tabs of earlier releases do not say so. */
  readonly access?: AccessState | undefined
  /** Tabs of earlier releases do not say so. */
  readonly contact?: ServerContact
  /** Why edits wait. Tabs of earlier releases do not say so. */
  readonly held?: string | undefined
  /** Whether the document leader says `discarded`: tabs of earlier releases do not. */
  readonly answers?: true
  /** Whether it takes decisions about one edit: tabs of earlier releases do not. */
  readonly settles?: true
}
