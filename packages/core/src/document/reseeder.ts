/** What a client asks of a seed when the server or another tab has the document with another beginning. */
import type { ActorId, ReplicaId } from '../causality/actor.ts'
import type { Unconverted } from '../conversion/convert.ts'
import type { TypeTable } from '../kernel/container.ts'
import { usesSeeds } from '../platform/uses.ts'
import type { BareDoc } from './bare-doc.ts'
import type { FieldSpecs, Schema } from './schema.ts'
import type { Seed } from './seed.ts'

export interface Reseeding<S extends FieldSpecs> {
  /** A seed, followed by the edits that were made on it. */
  readonly history: readonly Uint8Array[]
  /** The length of the part of the history that other tabs have as well. By default, all of it. */
  readonly shared?: number
  /** The stored document. */
  readonly base: readonly Uint8Array[]
  readonly schema: Schema<S>
  /** The device that repeats the edits. */
  readonly node: ReplicaId
  /** Loads a document, by default under a new actor. */
  readonly load: (parts: readonly Uint8Array[], actor?: ActorId) => BareDoc<S>
  /** Set if the caller can hold the edits back until both documents have the same migrations. */
  readonly migrating?: { readonly types: TypeTable | undefined }
}

export interface Reseeded {
  readonly changes: readonly Uint8Array[]
  /** For each change, the index of the first part of the history that it stands for. By default, its own index. */
  readonly sources?: readonly number[]
  /** Whether the edits cannot be sent as they are: they may store ids of the seed, or need content that only it has. */
  readonly usesSeed: boolean
  /** Set if the edits were made again, by a new actor. */
  readonly isRepeated?: true
  /** The indices in the history of the edits that are invalid in the stored document. */
  readonly failed?: readonly number[]
  readonly unconverted?: readonly Unconverted[] | undefined
  /** Set if nothing can be sent until the stored document is migrated, or the device has a later release. */
  readonly waits?: true
}

/** An unwritten change, and its place among the device's changes. */
export interface OrderedEdit {
  readonly bytes: Uint8Array
  readonly order: number
}

export interface Joining<S extends FieldSpecs> extends Omit<Reseeding<S>, 'history' | 'base'> {
  /** The document that the device has stored. */
  readonly stored: BareDoc<S>
  /** The changes to add to it, which may have been made on several seeds. */
  readonly edits: readonly OrderedEdit[]
  /** The seed and the edits that the device had before, which another tab may have moved to the stored seed. */
  readonly earlier: readonly OrderedEdit[]
  /** By actor, the last change that the device has lately removed from the document. */
  readonly removed: Readonly<Record<ActorId, number>>
  readonly seed: Seed
}

export interface Joined {
  readonly edits: readonly OrderedEdit[]
  readonly unconverted: readonly Unconverted[]
}

export interface Reseeder {
  reseed<S extends FieldSpecs>(reseeding: Reseeding<S>): Reseeded
  /** Repeats only the edits after the shared ones, which are stored. Returns undefined if it cannot. */
  resume<S extends FieldSpecs>(reseeding: Reseeding<S>): Reseeded | undefined
  join<S extends FieldSpecs>(joining: Joining<S>): Joined
}

export const RESEED: unique symbol = Symbol.for('joinery.reseed')

interface Attached {
  readonly [RESEED]?: Reseeder
}

/** Returns a seed's reseeder. It is attached to the seed so that bundlers can drop it when no seed is used. */
export function reseederOf(seed: object | undefined): Reseeder | undefined {
  if (usesSeeds) return (seed as Attached | undefined)?.[RESEED]
  return undefined
}
