/**
 * G-Set: a grow-only set (Shapiro et al. 2011).
 *
 * An element added by any replica stays in the set permanently. Elements are JSON values, compared by canonical form.
 * Conflicts: none. Space: the elements. Not supported: removal (see `OrSet`) and reset.
 */
import type { Actor } from '../causality/actor.ts'
import type { JsonValue } from '../codec/json.ts'
import * as $ from '../kernel/members.ts'
import { GrowingSet } from '../kernel/sets/growing-set.ts'
import { loadEncoded } from '../kernel/standalone.ts'
import * as tags from './tag-numbers.ts'

/** A set of JSON values from which nothing can be removed. */
export class GSet<T extends JsonValue = JsonValue> extends GrowingSet<T> {
  /** @internal */
  readonly [$.tag]: number = tags.gset

  /** Restores a value from the output of `encode`. Further edits are made as `actor`. */
  static decode<T extends JsonValue>(bytes: Uint8Array, actor: Actor): GSet<T> {
    return loadEncoded(new GSet<T>(actor), bytes)
  }
}
