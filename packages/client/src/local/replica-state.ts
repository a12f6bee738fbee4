/** A document's local content, actor and pending changes. Discarding edits, for example, replaces all of it. */

import { type Actor, type ActorId, CoreError, type FieldSpecs, VersionVector } from '@joinery/core'
import { BareDoc, docAt, showsOnlySeed, wholeParts } from '@joinery/core/internal'
import type { Position, SessionRefusal } from '@joinery/sync'
import type { BareRemote } from '@joinery/sync/internal'
import type { LocalChange } from './pending-changes.ts'
import type { StashedEdit } from './records.ts'

export interface ReplicaState<S extends FieldSpecs> {
  readonly doc: BareDoc<S>
  readonly actor: Actor
  /** Local changes that the server has not stored yet, oldest first. */
  pending: LocalChange[]
  /** The change with the initial content, set while the document has no other content. Sent with the first edit. */
  seed: Uint8Array | undefined
  /** Whether the server has ever stored any part of the document. */
  synced: boolean
  /** A position in the server's log. When this state was created, it contained all changes up to that position. */
  position: Position | undefined
  remote: BareRemote | undefined
  /** The server's refusal, kept until the application retries or discards. */
  refusal: SessionRefusal | undefined
  unsubscribe: () => void
}

/** A replacement for the current state. */
export interface RebuiltState<S extends FieldSpecs> {
  readonly doc: BareDoc<S>
  readonly actor: Actor
  /** The document without its pending changes. */
  readonly base: readonly Uint8Array[]
  readonly pending: LocalChange[]
  readonly position: Position | undefined
  /** Edits from the current state that the replacement moves to the `refused` list. */
  readonly stashed?: readonly StashedEdit[]
}

export type Contents<S extends FieldSpecs> = Pick<ReplicaState<S>, 'doc' | 'pending'>

/** Returns the version vector that the server should have: the document's version minus its pending changes. */
export function storedVersion<S extends FieldSpecs>({ doc, pending }: Contents<S>): VersionVector {
  const counters = new Map<ActorId, number>(doc.version().entries())
  for (const { actor, first } of pending.toReversed()) counters.set(actor, first - 1)
  // If the document contains only a seed, nothing has been sent to the server yet.
  if (pending.length === 0 && showsOnlySeed(doc)) counters.clear()
  return new VersionVector([...counters])
}

/**
 * Returns the document without its pending changes, as loadable parts. Returns no parts if that leaves it empty, and
 * undefined if its history does not go back far enough.
 */
export function baseOf<S extends FieldSpecs>(
  { doc, pending }: Contents<S>,
  encode: typeof wholeParts = wholeParts,
): readonly Uint8Array[] | undefined {
  const stored = storedVersion({ doc, pending })
  if (stored.size === 0) return []
  try {
    return encode(pending.length === 0 ? doc : docAt(doc, stored, BareDoc<S>))
  } catch (error) {
    if (error instanceof CoreError) return undefined
    throw error
  }
}

/** Like `baseOf`, but returns at most one part, and undefined if the document has unknown types. */
export function baseSnapshotOf<S extends FieldSpecs>(contents: Contents<S>): readonly Uint8Array[] | undefined {
  return baseOf(contents, (doc) => [doc.snapshot()])
}
