/** What a client asks of a seed when the server has the document with another beginning. */
import type { SchemaDoc } from './doc.ts'
import type { FieldSpecs, Schema } from './schema.ts'

export interface Edit {
  readonly bytes: Uint8Array
}

export interface Reseeding<S extends FieldSpecs, E extends Edit> {
  /** A seed, followed by the edits that were made on it. */
  readonly history: readonly E[]
  /** The stored document. */
  readonly base: readonly Uint8Array[]
  readonly schema: Schema<S>
  /** Loads a document under a new actor. */
  readonly load: (parts: readonly Uint8Array[]) => SchemaDoc<S>
}

export interface Reseeded<S extends FieldSpecs, E> {
  /** The changes to send, each with the first part of the history that it stands for. */
  readonly changes: readonly { readonly bytes: Uint8Array; readonly edit: E }[]
  /** Whether the edits store ids of the seed, or need content that only it has. */
  readonly usesSeed: boolean
  /** Set if the edits were made again: the resulting document, which has a new actor. */
  readonly doc?: SchemaDoc<S>
  /** The edits that are invalid in the stored document. */
  readonly failed?: readonly E[]
}

export type Reseeder = <S extends FieldSpecs, E extends Edit>(reseeding: Reseeding<S, E>) => Reseeded<S, E>
