/** Remembers the value that was last exchanged with devices for each field. A field that differs has been edited. */
import { hash } from 'node:crypto'
import type { JsonValue } from '@joinery/core'
import { lastWriterOf } from '@joinery/core/internal'
import type { Context } from './context.ts'
import type { Field } from './field.ts'

type Origin = 'device' | 'edit'
type Entry = readonly [digest: string, origin: Origin]

export const digestOf = (value: JsonValue): string => hash('sha256', JSON.stringify(value), 'base64url').slice(0, 16)

export class Baseline {
  isDirty = false
  readonly #store: Context['store']
  readonly #nodeId: string
  readonly #name: string
  #entries = new Map<string, Entry>()
  /** By field and topic, the digest of the last retained payload that was received or sent. */
  #retained = new Map<string, string>()

  constructor({ store, tenant, nodeId }: Context, id: string) {
    this.#store = store
    this.#nodeId = nodeId
    this.#name = `mqtt/${digestOf([tenant, id])}`
  }

  async load(): Promise<void> {
    const { fields, retained } = JSON.parse((await this.#store.value(this.#name)) ?? '{}')
    this.#entries = new Map(fields)
    this.#retained = new Map(retained)
  }

  /** Stores the current entries once the changes that they describe are durable. */
  async save(durable: Promise<void>): Promise<void> {
    const text = JSON.stringify({ fields: [...this.#entries], retained: [...this.#retained] })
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

  /** Restores a missing entry if this agent wrote the field's value, which therefore came from a device. */
  recover(key: string, field: Field): void {
    if (this.#entries.has(key) || field.value === undefined) return
    if (lastWriterOf(field) === this.#nodeId) this.set(key, field.value, 'device')
  }

  /** Records the digest of a topic's retained payload. Returns whether it differs from the last one. */
  setRetained(key: string, topic: string, digest: string): boolean {
    if (this.#retained.get(key + topic) === digest) return false
    this.#retained.set(key + topic, digest)
    this.isDirty = true
    return true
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
