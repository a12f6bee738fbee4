/** Remembers what has been imported, so that nothing returns once it is discarded or forgotten. */
import { encodeUtf8 } from '@joinery/core'
import { toBase64 } from '@joinery/core/base64'
import { sha256 } from '@joinery/core/sha256'
import type { Store } from '@joinery/sync'

const NAME = 'client/imported'

export const hashOf = (value: unknown): string => toBase64(sha256(encodeUtf8(JSON.stringify(value))).subarray(0, 9))

export class Ledger {
  readonly #store: Store
  readonly #states: Record<string, string>
  #saved: string

  static async read(store: Store): Promise<Ledger> {
    return new Ledger(store, (await store.value(NAME)) ?? '{}')
  }

  private constructor(store: Store, saved: string) {
    this.#store = store
    this.#states = JSON.parse(saved)
    this.#saved = saved
  }

  /** Returns the state in which an item was last imported, or undefined if it never was. */
  get(item: unknown): string | undefined {
    return this.#states[hashOf(item)]
  }

  set(item: unknown, state = ''): void {
    this.#states[hashOf(item)] = state
  }

  /** Returns the item's state, after setting it if it had none. */
  once(item: unknown, state: string): string {
    const kept = this.get(item) ?? state
    this.set(item, kept)
    return kept
  }

  async save(): Promise<void> {
    const text = JSON.stringify(this.#states)
    if (text !== this.#saved) await this.#store.setValue(NAME, text)
    this.#saved = text
  }
}
