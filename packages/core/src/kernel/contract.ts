/** The container interfaces used by the encoding and merging code. Kept separate to avoid import cycles. */
import type { Reader } from '../codec/reader.ts'
import type { Decoder, Encoder, Frame } from './codec.ts'
import * as $ from './members.ts'
import type { Site } from './site.ts'

/** Applies a block that has been decoded and validated. Cannot fail. */
export type Apply = () => void

/** The key of the method that writes either the changes since the last delta, or the whole state. */
export type WriteMethod = typeof $.writePending | typeof $.writeState

/** A value whose full state can be encoded. */
export interface State {
  /** @internal */
  readonly [$.place]: { readonly site: Site }
  /** Whether an actor must be listed in the actor table of the encoded state. @internal */
  [$.refersTo](actor: number): boolean
  /** Writes the whole state in canonical form. @internal */
  [$.writeState](out: Encoder): void
}

/** A value that can encode and merge both full states and deltas outside a document. */
export interface Encodable extends State {
  /** The type tag used in encoded blocks. @internal */
  readonly [$.tag]: number
  /** Writes the changes made since the last delta and clears them. @internal */
  [$.writePending](out: Encoder): void
  /** Writes the causal context of a full state or delta, if the type needs one. @internal */
  [$.writeContext](out: Encoder, whole: boolean): void
  /** Reads the output of `writeContext` and returns the frame for decoding the payload. @internal */
  [$.readFrame](reader: Reader, actors: readonly number[], whole: boolean): Frame
  /** Validates an encoded delta or full state and returns a function that merges it. @internal */
  [$.read](input: Decoder): Apply
  /** Applies a validated block to a standalone value. @internal */
  [$.applyRead](input: Decoder, apply: Apply): void
}
