/**
 * MV-Register: keeps every concurrent value until a later write has seen them (DeCandia et al., "Dynamo", 2007; Shapiro et
 * al. 2011).
 *
 * For users: `values` has all concurrent values, and the next write resolves them. Conflicts: all are
 * kept. Space: one value per concurrent write. Left out: choosing (see `LwwRegister`).
 */
import type { Actor } from '../causality/actor.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Place } from '../kernel/container.ts'
import { loadEncoded } from '../kernel/frame.ts'
import * as $ from '../kernel/members.ts'
import { Register } from '../kernel/register.ts'
import type { RegisterState } from '../kernel/register-state.ts'
import type { Stamp } from '../kernel/writes.ts'
import * as tags from './tag-numbers.ts'

export class MvRegister<T extends JsonValue = JsonValue> extends Register {
  /** @internal */
  readonly [$.tag]: number = tags.mvreg

  /** @param state where a map holds that of the register. */
  constructor(at: Actor | Place, state?: RegisterState) {
    super(at, true, state)
  }

  /** Loads what `encode` wrote; the actor continues it. */
  static decode<T extends JsonValue>(bytes: Uint8Array, actor: Actor): MvRegister<T> {
    return loadEncoded(new MvRegister<T>(actor), bytes)
  }

  /** Replaces all values that are known here. O(concurrent values). Throws `CORE_VALUE_INVALID`. */
  set(value: T, stamp?: Stamp): void {
    this[$.write](value, stamp)
  }

  /** All values that no write has replaced, the one with the largest timestamp first; empty while nothing was ever written. */
  get values(): readonly T[] {
    return this.state.live().map((write) => write.value as T)
  }

  toJSON(): NoInfer<T>[] {
    return [...this.values]
  }
}
