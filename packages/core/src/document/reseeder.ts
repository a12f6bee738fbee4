/** What a client asks of a seed when the server has the document with another beginning. */
import type { Unconverted } from '../conversion/convert.ts'
import type { TypeTable } from '../kernel/container.ts'
import { usesSeeds } from '../platform/uses.ts'
import type { BareDoc } from './bare-doc.ts'
import type { FieldSpecs, Schema } from './schema.ts'

export interface Reseeding<S extends FieldSpecs> {
  /** A seed, followed by the edits that were made on it. */
  readonly history: readonly Uint8Array[]
  /** The stored document. */
  readonly base: readonly Uint8Array[]
  readonly schema: Schema<S>
  /** Loads a document under a new actor. It has the level of the edits, unless they have been converted. */
  readonly load: (parts: readonly Uint8Array[], isConverted?: boolean) => BareDoc<S>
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

export type Reseeder = <S extends FieldSpecs>(reseeding: Reseeding<S>) => Reseeded

export const RESEED: unique symbol = Symbol.for('joinery.reseed')

interface Attached {
  readonly [RESEED]?: Reseeder
}

/** Returns a seed's reseeder. It is attached to the seed so that bundlers can drop it when no seed is used. */
export function reseederOf(seed: object | undefined): Reseeder | undefined {
  if (usesSeeds) return (seed as Attached | undefined)?.[RESEED]
  return undefined
}
