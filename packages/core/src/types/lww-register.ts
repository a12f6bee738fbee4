/**
 * LWW-Register: the write with the largest timestamp wins (Johnson, Thomas, RFC 677, 1975; Shapiro et al. 2011).
 *
 * For users: a plain value, last write wins. Timestamps are hybrid-clock times, then replica id, epoch and counter, so they
 * are total and no two writes tie. Conflicts: the larger timestamp wins, the other write is dropped; below a removable key
 * it is kept out of sight until overwritten (see `kernel/register-state.ts`). Space: one value. Left out: showing the writes that lost
 * (see `MvRegister`).
 */
import type { Actor } from '../causality/actor.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Place } from '../kernel/container.ts'
import { loadEncoded } from '../kernel/frame.ts'
import * as $ from '../kernel/members.ts'
import { isUnwritten, Register } from '../kernel/register.ts'
import type { RegisterState } from '../kernel/register-state.ts'
import type { Stamp } from '../kernel/writes.ts'
import * as tags from './tag-numbers.ts'

export class LwwRegister<T extends JsonValue = JsonValue> extends Register {
  /** @internal */
  readonly [$.tag]: number = tags.lww

  /** @param state where a map holds that of the register. */
  constructor(at: Actor | Place, state?: RegisterState) {
    super(at, false, state)
  }

  /** Loads what `encode` wrote; the actor continues it. */
  static decode<T extends JsonValue>(bytes: Uint8Array, actor: Actor): LwwRegister<T> {
    return loadEncoded(new LwwRegister<T>(actor), bytes)
  }

  /**
   * Writes a value. O(1). With a stamp of its own, a write older than the present one has no effect.
   * Throws `CORE_VALUE_INVALID` for what is not JSON.
   */
  set(value: T, stamp?: Stamp): void {
    this[$.write](value, stamp)
  }

  /** The winning value; undefined while nothing was ever written, and after undo of the first write. */
  get value(): T | undefined {
    return isUnwritten(this.state) ? undefined : (this.state.value as T)
  }

  /** Time of the winning write in microseconds since 1970; 0 while there is none. */
  get timeMicros(): number {
    return this.state.time
  }

  /** The value, null while nothing was ever written. */
  toJSON(): NoInfer<T> | null {
    return this.state.value as T | null
  }
}
