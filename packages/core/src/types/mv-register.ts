/**
 * MV-Register: keeps all concurrent values until a causally later write replaces them (DeCandia et al., "Dynamo", 2007;
 * Shapiro et al. 2011).
 *
 * `values` lists the concurrent values, and the next write resolves the conflict. Space: one value per concurrent
 * write. See `LwwRegister` for a register that picks a winner.
 */

import type { Actor } from '../causality/actor.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Place } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { Register } from '../kernel/registers/register.ts'
import type { RegisterState } from '../kernel/registers/register-state.ts'
import { type Stamp, withoutFallbacks } from '../kernel/registers/writes.ts'
import { repeatMultiValue } from '../kernel/repeated-values.ts'
import type { Repeater } from '../kernel/repetition.ts'
import { loadEncoded } from '../kernel/standalone.ts'
import * as tags from './tag-numbers.ts'

/** Holds one JSON value, but keeps all concurrent writes in `values` until a later write replaces them. */
export class MvRegister<T extends JsonValue = JsonValue> extends Register {
  /** @internal */
  readonly [$.tag]: number = tags.mvreg

  /** @param state the register's state, if a parent map stores it. */
  constructor(at: Actor | Place, state?: RegisterState) {
    super(at, true, state)
  }

  /** Restores a value from the output of `encode`. Further edits are made as `actor`. */
  static decode<T extends JsonValue>(bytes: Uint8Array, actor: Actor): MvRegister<T> {
    return loadEncoded(new MvRegister<T>(actor), bytes)
  }

  /** Replaces all values that this replica has seen. O(concurrent values). Throws `CORE_VALUE_INVALID`. */
  set(value: T, stamp?: Stamp): void {
    this[$.write](value, stamp)
  }

  /** All concurrent values, newest first. Empty if the register was never written. */
  get values(): readonly T[] {
    return withoutFallbacks(this.state.live()).map((write) => write.value as T)
  }

  toJSON(): NoInfer<T>[] {
    return [...this.values]
  }

  /** @internal */
  [$.repeater](): Repeater {
    return repeatMultiValue
  }
}
