/**
 * LWW-Register: the write with the largest timestamp wins (Johnson, Thomas, RFC 677, 1975; Shapiro et al. 2011).
 *
 * Use it for plain values. Writes are ordered by hybrid-clock time, then replica id, epoch and counter, so there are no
 * ties. Conflicts: the losing write is dropped; under a removable key it is kept hidden until overwritten (see
 * `kernel/registers/register-state.ts`). Space: one value. See `MvRegister` to read all concurrent writes.
 */

import type { Actor } from '../causality/actor.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Place } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { isUnwritten, Register } from '../kernel/registers/register.ts'
import type { RegisterState } from '../kernel/registers/register-state.ts'
import type { Stamp } from '../kernel/registers/writes.ts'
import { repeatLww } from '../kernel/repeated-values.ts'
import type { Repeater } from '../kernel/repetition.ts'
import { loadEncoded } from '../kernel/standalone.ts'
import * as tags from './tag-numbers.ts'

/** Holds one JSON value, which is replaced as a whole. Of concurrent writes, the latest wins. */
export class LwwRegister<T extends JsonValue = JsonValue> extends Register {
  /** @internal */
  readonly [$.tag]: number = tags.lww

  /** @param state the register's state, if a parent map stores it. */
  constructor(at: Actor | Place, state?: RegisterState) {
    super(at, false, state)
  }

  /** Restores a value from the output of `encode`. Further edits are made as `actor`. */
  static decode<T extends JsonValue>(bytes: Uint8Array, actor: Actor): LwwRegister<T> {
    return loadEncoded(new LwwRegister<T>(actor), bytes)
  }

  /**
   * Writes a value. O(1). A write with an explicit `stamp` older than the current value has no effect. Throws
   * `CORE_VALUE_INVALID` if the value is not JSON.
   */
  set(value: T, stamp?: Stamp): void {
    this[$.write](value, stamp)
  }

  /** The winning value. Undefined if the register was never written or its first write was undone. */
  get value(): T | undefined {
    return isUnwritten(this.state) ? undefined : (this.state.value as T)
  }

  /** The time of the winning write in microseconds since 1970, or 0 if there is none. */
  get timeMicros(): number {
    return this.state.time
  }

  /** Returns the value, or null if the register was never written. */
  toJSON(): NoInfer<T> | null {
    return this.state.value as T | null
  }

  /** @internal */
  [$.repeater](): Repeater {
    return repeatLww
  }
}
