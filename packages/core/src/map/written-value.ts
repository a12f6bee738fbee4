/** The winning write of a key in a `PlainMap`, as a read-only register. Repeating an edit compares two of them. */
import type { JsonValue } from '../codec/json.ts'
import { Container, type Place } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { byItsMap } from '../kernel/registers/keyed-register-state.ts'
import type { Write } from '../kernel/registers/writes.ts'
import * as tags from '../types/tag-numbers.ts'

export class WrittenValue extends Container {
  /** @internal */
  readonly [$.tag]: number = tags.lww
  readonly state: Write

  /** @internal */
  readonly [$.writePending]: () => never = byItsMap
  /** @internal */
  readonly [$.writeState]: () => never = byItsMap
  /** @internal */
  readonly [$.read]: () => never = byItsMap
  /** @internal */
  readonly [$.reset]: () => never = byItsMap
  /** @internal */
  readonly [$.clear]: () => never = byItsMap
  /** @internal */
  readonly [$.mentions]: () => never = byItsMap

  constructor(place: Place, state: Write) {
    super(place)
    this.state = state
  }

  toJSON(): JsonValue {
    return this.state.value
  }

  isBottom(): boolean {
    return false
  }
}
