/** Remembers the value that was last exchanged with devices for each field. A field that differs has been edited. */
import { hash } from 'node:crypto'
import type { JsonValue } from '@joinery/core'
import { lastWriterOf } from '@joinery/core/internal'
import type { Store } from '@joinery/sync'
import type { Field } from './field.ts'
import { StoredTables } from './stored-tables.ts'

type Origin = 'device' | 'edit'
type Rows = {
  fields: readonly [digest: string, origin: Origin]
  /** By field and topic, the digest of the last retained payload that was received or sent. */
  retained: string
}

export const digestOf = (value: JsonValue): string => hash('sha256', JSON.stringify(value), 'base64url').slice(0, 16)

export class Baseline {
  readonly #tables: StoredTables<Rows>
  readonly #nodeId: string

  constructor({ store, tenant, nodeId }: { store: Store; tenant: string; nodeId: string }, id: string) {
    this.#tables = new StoredTables(store, `mqtt/${digestOf([tenant, id])}`, ['fields', 'retained'])
    this.#nodeId = nodeId
  }

  get isDirty(): boolean {
    return this.#tables.isDirty
  }

  load(): Promise<void> {
    return this.#tables.load()
  }

  /** Stores the current entries once the changes that they describe are durable. */
  save(durable: Promise<void>): Promise<void> {
    return this.#tables.save(durable)
  }

  /** Whether a field has never had a value. Flags read as false before their first write. */
  isUnset(key: string, value: JsonValue | undefined, type: string): boolean {
    return value === undefined || (type.endsWith('Flag') && value === false && !this.#tables.get('fields', key))
  }

  /** Returns where a field's value came from, or undefined if it has not been exchanged. */
  originOf(key: string, value: JsonValue): Origin | undefined {
    const entry = this.#tables.get('fields', key)
    return entry?.[0] === digestOf(value) ? entry[1] : undefined
  }

  /** Restores a missing entry if this agent wrote the field's value, which therefore came from a device. */
  recover(key: string, field: Field): void {
    if (this.#tables.get('fields', key) || field.value === undefined) return
    if (lastWriterOf(field) === this.#nodeId) this.set(key, field.value, 'device')
  }

  /** Records the digest of a topic's retained payload. Returns whether it differs from the last one. */
  setRetained(key: string, topic: string, digest: string): boolean {
    if (this.#tables.get('retained', key + topic) === digest) return false
    this.#tables.set('retained', key + topic, digest)
    return true
  }

  /** Records that the device's value is unknown, as it is while a publication is unacknowledged. */
  invalidate(key: string): void {
    this.#tables.set('fields', key, ['', 'edit'])
  }

  set(key: string, value: JsonValue, origin: Origin): void {
    this.#tables.set('fields', key, [digestOf(value), origin])
  }
}
