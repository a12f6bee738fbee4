/**
 * The state of a document on this device: what it holds, the actor that writes in it, and the changes that the server has not stored. Discarding
 * edits, for example, replaces the state by another one.
 */
import {
  type Actor,
  type ActorId,
  CoreError,
  type FieldSpecs,
  isSeedActor,
  type SchemaDoc,
  VersionVector,
} from '@joinery/core'
import type { Position, RemoteDocument, SessionRefusal } from '@joinery/sync'
import type { LocalChange } from './pending-changes.ts'
import type { ParkedEdit } from './records.ts'

export interface ReplicaState<S extends FieldSpecs> {
  readonly doc: SchemaDoc<S>
  readonly actor: Actor
  /** Oldest first. */
  pending: LocalChange[]
  /** The seed, while the document shows nothing else: it is sent with the first edit. */
  seed: Uint8Array | undefined
  /** Whether anything of it is, or ever was, at the server. */
  synced: boolean
  /** How far in the server's log everything was here when the state began. */
  position: Position | undefined
  remote: RemoteDocument | undefined
  /** What the server refused, until the application decides. */
  refusal: SessionRefusal | undefined
  unsubscribe: () => void
}

/** A state that is to replace the present one. */
export interface RebuiltState<S extends FieldSpecs> {
  readonly doc: SchemaDoc<S>
  readonly actor: Actor
  /** The document without its pending changes. */
  readonly base: readonly Uint8Array[]
  readonly pending: LocalChange[]
  readonly position: Position | undefined
  /** Edits of the present state that are parked with it. */
  readonly parked?: readonly ParkedEdit[]
}

/** Whether nobody has written anything in a document. */
export function showsOnlySeed(doc: Pick<SchemaDoc, 'version'>): boolean {
  for (const [actor] of doc.version().entries()) if (!isSeedActor(actor)) return false
  return true
}

export type Contents<S extends FieldSpecs> = Pick<ReplicaState<S>, 'doc' | 'pending'>

/** The version that the server should have. */
export function storedVersion<S extends FieldSpecs>({ doc, pending }: Contents<S>): VersionVector {
  const counters = new Map<ActorId, number>(doc.version().entries())
  for (const { actor, first } of pending.toReversed()) counters.set(actor, first - 1)
  // What only shows a seed has nothing yet.
  if (pending.length === 0 && showsOnlySeed(doc)) counters.clear()
  return new VersionVector([...counters])
}

/**
 * The document without its pending changes, as parts to load: none where it is empty without them, undefined where its history no longer
 * reaches back so far.
 */
export function baseOf<S extends FieldSpecs>({ doc, pending }: Contents<S>): readonly Uint8Array[] | undefined {
  const stored = storedVersion({ doc, pending })
  if (stored.size === 0) return []
  try {
    return [pending.length === 0 ? doc.snapshot() : doc.at(stored).snapshot()]
  } catch (error) {
    if (error instanceof CoreError) return undefined
    throw error
  }
}
