/** A register state backed by one key of its parent map's `KeyedWrites`. */
import type { JsonValue } from '../../codec/json.ts'
import { refuse } from '../../errors.ts'
import type { Site } from '../site.ts'
import type { KeyedWrites } from './keyed-writes.ts'
import type { RegisterState } from './register-state.ts'
import { mentionsActor, type Stamp, type Write } from './writes.ts'

export class KeyedRegisterState implements RegisterState {
  readonly #writes: KeyedWrites
  readonly #key: string

  // These methods throw, because the map encodes and merges the writes of all its keys at once.
  readonly clear: () => never = byItsMap
  readonly writePending: () => never = byItsMap
  readonly writeState: () => never = byItsMap
  readonly join: () => never = byItsMap
  readonly joinPlain: () => never = byItsMap

  constructor(writes: KeyedWrites, key: string) {
    this.#writes = writes
    this.#key = key
  }

  get #winner(): Write | undefined {
    return this.#writes.winner(this.#key)
  }

  get dot(): number {
    return this.#winner?.dot ?? 0
  }

  get time(): number {
    return this.#winner?.time ?? 0
  }

  get by(): string | undefined {
    return this.#winner?.by
  }

  get value(): JsonValue {
    return this.#writes.value(this.#key) ?? null
  }

  live(): readonly Write[] {
    return this.#writes.live(this.#key)
  }

  set(site: Site, value: JsonValue, stamp: Stamp | undefined): void {
    this.#writes.set(site, this.#key, this.#writes.head(this.#key), value, stamp)
  }

  add(site: Site, value: JsonValue): void {
    this.#writes.addLoser(site, this.#key, value)
  }

  remove(site: Site): void {
    this.#writes.remove(site, this.#key)
  }

  isBottom(): boolean {
    return !this.#writes.has(this.#key)
  }

  mentions(_site: Site, actor: number): boolean {
    return mentionsActor(this.#writes.earlyOf(this.#key), actor)
  }
}

export function byItsMap(): never {
  return refuse('CORE_PRECONDITION_FAILED', 'call this on the map, not a field')
}
