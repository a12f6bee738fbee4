/** Base class of the two flags: boolean registers that differ in which of two concurrent writes wins. */

import type { Actor } from '../../causality/actor.ts'
import type { Place } from '../container.ts'
import * as $ from '../members.ts'
import { repeatFlag } from '../repeated-values.ts'
import type { Repeater } from '../repetition.ts'
import { Register } from './register.ts'
import type { RegisterState } from './register-state.ts'

export abstract class Flag extends Register {
  /** @param state the flag's state, if a parent map stores it. */
  constructor(at: Actor | Place, state?: RegisterState) {
    super(at, true, state)
  }

  abstract get value(): boolean

  /** Sets the flag to true. */
  enable(): void {
    this[$.write](true)
  }

  /** Sets the flag to false. */
  disable(): void {
    this[$.write](false)
  }

  /** Enables or disables the flag. */
  set(value: boolean): void {
    this[$.write](Boolean(value))
  }

  toJSON(): boolean {
    return this.value
  }

  /** @internal */
  [$.repeater](): Repeater {
    return repeatFlag
  }
}
