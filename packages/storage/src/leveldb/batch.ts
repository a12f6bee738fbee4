import type { Database } from './database.ts'
import type { Check } from './table-guard.ts'

type Operation =
  | { readonly type: 'put'; readonly key: string; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: string }

/**
 * Writes that are stored together. Each sees the writes before it, as if they were stored already; one that fails leaves
 * nothing behind.
 */
export class Batch {
  readonly #database: Database
  readonly #check: Check
  readonly #read = new Set<string>()
  readonly #accepted = new Map<string, Operation>()
  #current = new Map<string, Operation>()

  constructor(database: Database, check: Check) {
    this.#check = check
    this.#database = database
  }

  get(key: string): Uint8Array | undefined {
    const operation = this.#current.get(key) ?? this.#accepted.get(key)
    if (operation) return operation.type === 'put' ? operation.value : undefined
    this.#check.key(key)
    this.#read.add(key)
    return this.#database.getSync(key)
  }

  put(key: string, value: Uint8Array): void {
    this.#current.set(key, { type: 'put', key, value })
  }

  del(key: string): void {
    this.#current.set(key, { type: 'del', key })
  }

  /** Ends one write, which becomes part of the batch. */
  accept(): void {
    for (const [key, operation] of this.#current) this.#accepted.set(key, operation)
    this.#current = new Map()
  }

  /** Ends one write and forgets what it has laid out. */
  discard(): void {
    this.#current = new Map()
  }

  get isEmpty(): boolean {
    return this.#accepted.size === 0
  }

  /** Stores the batch; resolves when it is durable. */
  async store(): Promise<void> {
    const batch = this.#database.batch()
    // One by one: of a list, each operation would be copied first, which takes ten times as long.
    for (const operation of this.#accepted.values()) {
      if (operation.type === 'put') batch.put(operation.key, operation.value)
      else batch.del(operation.key)
    }
    await batch.write({ sync: true })
    // These are the keys that the next writes will read, such as heads.
    for (const key of this.#read) if (this.#accepted.has(key)) this.#check.stored(key)
  }
}
