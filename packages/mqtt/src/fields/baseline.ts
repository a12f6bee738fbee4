/** Remembers the value that was last exchanged with devices for each field. A field that differs has been edited. */
import { hash } from 'node:crypto'
import type { JsonValue } from '@joinery/core'
import type { Context } from './context.ts'

type Origin = 'device' | 'edit'
type Entry = readonly [digest: string, origin: Origin]

const digestOf = (value: JsonValue): string => hash('sha256', JSON.stringify(value), 'base64url').slice(0, 16)

export class Baseline {
  isDirty = false
  readonly #store: Context['store']
  readonly #name: string
  #entries = new Map<string, Entry>()

  constructor({ store, tenant }: Context, id: string) {
    this.#store = store
    this.#name = `mqtt/${digestOf([tenant, id])}`
  }

  async load(): Promise<void> {
    this.#entries = new Map(JSON.parse((await this.#store.value(this.#name)) ?? '[]'))
  }

  /** Stores the current entries once the changes that they describe are durable. */
  async save(durable: Promise<void>): Promise<void> {
    const text = JSON.stringify([...this.#entries])
    this.isDirty = false
    try {
      await durable
      await this.#store.setValue(this.#name, text)
    } catch (error) {
      this.isDirty = true
      throw error
    }
  }

  /** Whether a field has never had a value. Flags read as false before their first write. */
  isUnset(key: string, value: JsonValue | undefined, type: string): boolean {
    return value === undefined || (type.endsWith('Flag') && value === false && !this.#entries.has(key))
  }

  /** Returns where a field's value came from, or undefined if it has not been exchanged. */
  originOf(key: string, value: JsonValue): Origin | undefined {
    const entry = this.#entries.get(key)
    return entry?.[0] === digestOf(value) ? entry[1] : undefined
  }

  /** Records that the device's value is unknown, as it is while a publication is unacknowledged. */
  invalidate(key: string): void {
    this.#entries.set(key, ['', 'edit'])
    this.isDirty = true
  }

  set(key: string, value: JsonValue, origin: Origin): void {
    this.#entries.set(key, [digestOf(value), origin])
    this.isDirty = true
  }
}
