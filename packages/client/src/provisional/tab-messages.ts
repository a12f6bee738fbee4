/** What a leader tab adds to its state messages. Do not rename anything: tabs of different releases exchange these. */
import type { ActorId } from '@joinery/core'
import type { StateMessage } from '../tabs/tab-messages.ts'

/** How the leader repeated edits. Doing the same again tells another tab the new ids of their elements. */
export interface Recipe {
  /** The parts of the replaced document. */
  readonly history: readonly Uint8Array[]
  /** The parts of the new document before the edits were repeated. */
  readonly start: readonly Uint8Array[]
  readonly edits: readonly Uint8Array[]
  readonly actor: ActorId
  /** The new actors of the other nodes whose edits were repeated too. */
  readonly peers: readonly ActorId[]
}

export interface Transition extends Recipe {
  /** The id of the previous removal. */
  readonly after: string | undefined
  /** The version of the replaced document. */
  readonly known: ReadonlyMap<ActorId, number>
  /** The ids of the edits that could not be repeated. */
  readonly parked: readonly string[]
}

export interface ProvisionalState extends StateMessage {
  /** The id of the latest removal of provisional changes. */
  readonly removal?: string | undefined
  /** Set if that removal has led to this state. */
  readonly transition?: Transition | undefined
}
