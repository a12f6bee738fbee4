/**
 * What a container is to the modules that encode and join it. No module that is imported here, directly or not, imports this one.
 */
import type { Reader } from '../codec/reader.ts'
import type { Decoder, Encoder, Frame } from './codec.ts'
import * as $ from './members.ts'
import type { Site } from './site.ts'

/** Applies a block that was read and checked. Cannot fail. */
export type Apply = () => void

/** The key of the method that writes either the changes since the last delta, or the whole state. */
export type WriteMethod = typeof $.writePending | typeof $.writeState

/** A state that can be written whole. */
export interface State {
  /** @internal */
  readonly [$.place]: { readonly site: Site }
  /** Whether the table of actors of the encoded state has this one. @internal */
  [$.refersTo](actor: number): boolean
  /** Writes the whole state in canonical form. @internal */
  [$.writeState](out: Encoder): void
}

/** A value that can be encoded on its own, whole or as a delta, and joined with either. */
export interface Encodable extends State {
  /** Number of the type in encoded blocks. @internal */
  readonly [$.tag]: number
  /** Writes what changed since the last take, and forgets it. @internal */
  [$.writePending](out: Encoder): void
  /** Writes which dots a whole state or a delta vouches for, where the type needs that. @internal */
  [$.writeContext](out: Encoder, whole: boolean): void
  /** Reads what `writeContext` writes, and answers what the block is read against. @internal */
  [$.readFrame](reader: Reader, actors: readonly number[], whole: boolean): Frame
  /** Checks an encoded block, pending or whole, and answers what joins it. @internal */
  [$.read](input: Decoder): Apply
  /** Applies a stand-alone block that was read. @internal */
  [$.applyRead](input: Decoder, apply: Apply): void
}
