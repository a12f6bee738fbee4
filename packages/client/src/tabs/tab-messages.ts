/**
 * Messages between the tabs that share a document. Do not rename anything here: tabs of different releases exchange
 * these messages when a page stays open across a deployment.
 */

import type { ActorId } from '@joinery/core'
import type { AccessState, AuthorName, Peers, SessionRefusal } from '@joinery/sync'
import type { EventFrame } from '@joinery/sync/internal'
import type { ServerContact } from '../client/storage-provider.ts'
import type { ParkedEdit } from '../local/records.ts'

/** Messages from a follower tab to the document leader. */
export type ToLeader =
  | { readonly is: 'hello' }
  /** Registers the tab as a follower, with its actor and its version vector. */
  | {
      readonly is: 'follow'
      readonly actor: ActorId
      readonly incarnation: string
      readonly known: readonly (readonly [ActorId, number])[]
    }
  /** Local changes. `life` identifies the state that they were made on. */
  | { readonly is: 'changes'; readonly life: string; readonly changes: readonly Uint8Array[] }
  /** Edits made on a replaced state, to be parked. The leader confirms them by id in `durable`. */
  | { readonly is: 'aside'; readonly edits: readonly ParkedEdit[] }
  /** Changes that closed pages left in the write-ahead log. */
  | { readonly is: 'left'; readonly changes: readonly Uint8Array[] }
  | { readonly is: 'present'; readonly state: Uint8Array }
  /** A one-off event. Tabs of earlier releases ignore it. */
  | { readonly is: 'broadcast'; readonly id: string; readonly payload: Uint8Array }
  | { readonly is: 'retry' | 'discard' | 'leave' }
  /** Asks the leader to check with the server whether the user has gained a role. Earlier releases ignore it. */
  | { readonly is: 'ask-role' }
  /** Retries or discards one edit. Sent only if the leader's status has `settles`; older leaders act on all edits. */
  | { readonly is: 'retry-one' | 'discard-one'; readonly edit: string }

/** Messages from the document leader to the follower tabs. */
export type FromLeader =
  /** Actors that appear unused. The tab must still acquire an actor's lock. */
  | { readonly is: 'actors'; readonly actors: readonly ActorId[] }
  /** The requested actor is unavailable, so the tab must choose another. */
  | { readonly is: 'taken' }
  | StateMessage
  | { readonly is: 'changes'; readonly life: string; readonly bytes: Uint8Array }
  /** Confirms local (`durable`) or server (`stored`) writes. A change's name is its last counter and actor. */
  | { readonly is: 'durable' | 'stored'; readonly names: readonly string[] }
  /** A discard or retry request has finished. The preceding status lists the edits that are still refused. */
  | { readonly is: 'discarded'; readonly failure: string | undefined }
  | { readonly is: 'peers'; readonly peers: Peers['peers'] }
  | { readonly is: 'event'; readonly frame: EventFrame }
  /** Author names for the document's changes. */
  | { readonly is: 'authors'; readonly authors: readonly AuthorName[] }
  | LeaderStatus

export interface StateMessage {
  readonly is: 'state'
  /** Identifies this state. It changes whenever the state is replaced. */
  readonly life: string
  readonly incarnation: string
  /** The document without the `unstored` changes or, if `anew` is false, only the changes the tab is missing. */
  readonly base: readonly Uint8Array[]
  readonly unstored: readonly Uint8Array[]
  /** Whether this message replaces the tab's state instead of extending it. */
  readonly anew: boolean
  /** Whether this state continues the previous one and keeps its dots. */
  readonly goesOn?: boolean
}

export interface LeaderStatus {
  readonly is: 'status'
  readonly live: boolean
  readonly pending: number
  /** The number of unsaved edits to show to users, which may differ from `pending`. Not sent by earlier releases. */
  readonly unsaved?: number
  readonly storedAtMs: number | undefined
  readonly refusal: { readonly code: SessionRefusal['code']; readonly message: string } | undefined
  readonly refused: readonly ParkedEdit[]
  /** This device's permissions. Not sent by earlier releases. */
  readonly access?: AccessState | undefined
  /** The state of contact with the server. Not sent by earlier releases. */
  readonly contact?: ServerContact
  /** The reason why edits are being held back. Not sent by earlier releases. */
  readonly held?: string | undefined
  /** Set if the leader sends `discarded` responses, which earlier releases do not. */
  readonly answers?: true
  /** Set if the leader supports `retry-one` and `discard-one`, which earlier releases do not. */
  readonly settles?: true
}
