/** Remembers what has been imported, so that nothing returns once it is discarded or forgotten. */
import type { Store } from '@joinery/sync'

const MULTIPLIERS = [0x9e3779b1, 0x85ebca6b, 0xc2b2ae35]

/** The 96-bit hash that stored ledgers use. */
export function hashOf(value: unknown): string {
  const text = JSON.stringify(value)
  const lanes = MULTIPLIERS.map((multiplier) => {
    let hash = text.length
    for (let i = 0; i < text.length; i += 1) {
      hash = Math.imul(hash ^ text.charCodeAt(i), multiplier)
      hash ^= hash >>> 15
    }
    return (hash >>> 0).toString(36)
  })
  return lanes.join('-')
}

export class Ledger {
  readonly #store: Store
  readonly #name: string
  readonly #states: Record<string, string>
  #saved: string

  /** @param name the value that has the ledger. Each earlier database has its own. */
  static async read(store: Store, name: string): Promise<Ledger> {
    return new Ledger(store, name, (await store.value(name)) ?? '{}')
  }

  private constructor(store: Store, name: string, saved: string) {
    this.#store = store
    this.#name = name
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
    if (text !== this.#saved) await this.#store.setValue(this.#name, text)
    this.#saved = text
  }
}
