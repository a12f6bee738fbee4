import type { Decoder, Encoder } from './codec.ts'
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
  /** Validates an encoded delta or full state and returns a function that merges it. @internal */
  [$.read](input: Decoder): Apply
}

/** Implements the methods of `Container` that only standalone values support. */
export interface StandaloneCodec {
  encode(value: Encodable): Uint8Array
  takeDelta(value: Encodable): Uint8Array
  join(value: Encodable, encoded: Uint8Array): void
}

/** Returns the indices of the actors that the state refers to, and of `further` ones, sorted by actor id. */
export function actorsOf(container: State, further?: { has(actor: number): boolean }): number[] {
  const { actors } = container[$.place].site
  const table: number[] = []
  for (let actor = 0; actor < actors.ids.length; actor += 1)
    if (further?.has(actor) || container[$.refersTo](actor)) table.push(actor)
  return table.length > 1 ? table.sort(actors.compare) : table
}
