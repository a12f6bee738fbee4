/**
 * The per-document part of a fork policy: tracks each actor's history and checks incoming parts against it. An actor
 * forks when it writes two histories under the same dots, usually because its disk was copied or restored.
 */
import type { ActorId, ChangeHeader, readChangeRecord, SchemaDoc } from '@joinery/core'
import type { ForkProof } from '../messages/fork-proof.ts'
import type { FrontierEntry } from '../messages/messages.ts'

export type ReadChange = ReturnType<typeof readChangeRecord>

/** Evidence that an actor forked, or that this node and a peer use different names for the actor's branches. */
export type ForkFinding =
  | { readonly type: 'fork'; readonly actor: ActorId }
  /** A snapshot has branches under new names, but the local document still uses the old names. */
  | { readonly type: 'renamed'; readonly actors: readonly ActorId[] }
  /** The change's author knew a different set of renamed actors. The change will arrive again in a snapshot. */
  | { readonly type: 'other-names' }
  | { readonly type: 'proof'; readonly proof: ForkProof }
  /** The change comes after a proven fork. */
  | { readonly type: 'quarantined'; readonly actor: ActorId }

export type Verdict =
  | { readonly is: 'change'; readonly change: ReadChange }
  | { readonly is: 'snapshot'; readonly bytes: Uint8Array; readonly snapshot: Uint8Array }
  /** A duplicate. `dots` identifies the change if it may still be waiting for its dependencies. */
  | { readonly is: 'known'; readonly dots?: string }
  | { readonly is: 'refused'; readonly code: string }
  | { readonly is: 'finding'; readonly finding: ForkFinding }

export interface Histories {
  /** Whether all changes are kept and individually verifiable, so the log is never compacted into a snapshot. */
  readonly keepsChanges: boolean
  /** Whether the document must not be sent to peers. */
  readonly isPrivate: boolean
  /** The fork policy's flags, stored in the document's summary. Empty if there are none. */
  readonly flags: string
  /** Classifies an incoming change or snapshot before it is applied. */
  examine(part: Uint8Array): Verdict
  /** Called after merging a snapshot that `examine` accepted, whether or not the merge succeeded. */
  joined(): void
  /** Called after a received change was applied. Returns any evidence of a fork. */
  applied(part: Uint8Array): ForkFinding | undefined
  /** Called after a local change was applied. */
  written(change: ReadChange): void
  /** Called when the document refuses a change. `waiting` holds its bytes if it was buffered for dependencies. */
  contradiction(header: ChangeHeader, waiting: Uint8Array | undefined): Verdict
  /** Called when a change's chain check shows that its actor has a different history. */
  forked(actor: ActorId): Verdict
  /** Whether a peer's history of an actor is known to differ from the local one. */
  differs(entry: FrontierEntry): boolean
  /** Returns true if no peer will ever accept this change under its actor's current name. */
  isAbandoned(entry: FrontierEntry): boolean
  /** Serializes the document to store or send it. Returns undefined if it holds types that this build does not know. */
  parts(): Uint8Array[] | undefined
  /** Returns the changes after `known` in causal order, or undefined if some were compacted. */
  changesBeyond(known: ReadonlyMap<ActorId, number>): readonly Uint8Array[] | undefined
  /** Returns whether all content matches its authors' signatures. Always true if changes are not signed. */
  isSound(): boolean
}

/** The histories of each open document, whether it is stored on this node or borrowed. */
export const historiesOf: WeakMap<SchemaDoc, Histories> = new WeakMap()
