/**
 * G-Set: a set that only grows (Shapiro et al. 2011).
 *
 * For users: an element that any replica adds is in the set for ever. Elements are JSON values, equal when their canonical form is.
 * Conflicts: there are none. Space: the elements. Left out: removal (see `OrSet`); it cannot be reset.
 */
import type { Actor } from '../causality/actor.ts'
import type { JsonValue } from '../codec/json.ts'
import { loadEncoded } from '../kernel/frame.ts'
import { GrowingSet } from '../kernel/growing-set.ts'
import * as $ from '../kernel/members.ts'
import * as tags from './tag-numbers.ts'

export class GSet<T extends JsonValue = JsonValue> extends GrowingSet<T> {
  /** @internal */
  readonly [$.tag]: number = tags.gset

  /** Loads what `encode` wrote; the actor continues it. */
  static decode<T extends JsonValue>(bytes: Uint8Array, actor: Actor): GSet<T> {
    return loadEncoded(new GSet<T>(actor), bytes)
  }
}
