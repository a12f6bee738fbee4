/**
 * The handle of an `lww` field with a default. The document keeps an ordinary register, so the engine never sees the
 * default and cannot store it. The handle shares that register's state for reading, and forwards writes to it.
 */
import { type JsonValue, normalizeJson } from '../codec/json.ts'
import * as $ from '../kernel/members.ts'
import type { Stamp } from '../kernel/registers/writes.ts'
import type { Spec } from '../kernel/spec.ts'
import { LwwRegister } from '../types/lww-register.ts'

/** An `lww` field that reads as its default while it has no value. */
export interface DefaultedRegister<T extends JsonValue = JsonValue> extends LwwRegister<T> {
  /** The winning value, or the default if there is none. */
  readonly value: T
  /** Returns `value`. */
  toJSON(): NoInfer<T>
}

/** The type of an `lww` field with a default. */
export interface DefaultedSpec<T extends JsonValue = JsonValue> extends Spec<DefaultedRegister<T>> {
  /** What the field reads as while it has no value. */
  readonly default: T
}

class DefaultedHandle extends LwwRegister implements DefaultedRegister {
  readonly #stored: LwwRegister
  readonly #default: JsonValue

  constructor(stored: LwwRegister, value: JsonValue) {
    super(stored[$.place], stored.state)
    this.#stored = stored
    this.#default = value
  }

  override get value(): JsonValue {
    const { value } = this.#stored
    return value === undefined ? this.#default : value
  }

  override toJSON(): JsonValue {
    return this.value
  }

  override set(value: JsonValue, stamp?: Stamp): void {
    this.#stored.set(value, stamp)
  }

  override observedReset(): void {
    this.#stored.observedReset()
  }
}

/** Adds a default to the spec of a register. Throws `CORE_VALUE_INVALID` if the value is not JSON. */
export function defaultedSpec(register: Spec, value: JsonValue): DefaultedSpec {
  const normal = normalizeJson(value)
  return { ...register, default: normal, handle: (stored) => new DefaultedHandle(stored as LwwRegister, normal) }
}

export const hasDefault = (spec: Spec): spec is DefaultedSpec => 'default' in spec
