import type { Database } from './database.ts'
import type { Check } from './table-guard.ts'

type Operation =
  | { readonly type: 'put'; readonly key: string; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: string }

/** An atomic batch of writes. Each write sees the effects of earlier ones, and a failed write has no effect. */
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

  /** Adds the current write's operations to the batch. */
  accept(): void {
    for (const [key, operation] of this.#current) this.#accepted.set(key, operation)
    this.#current = new Map()
  }

  /** Discards the current write's operations. */
  discard(): void {
    this.#current = new Map()
  }

  get isEmpty(): boolean {
    return this.#accepted.size === 0
  }

  /** Stores the batch; resolves when it is durable. */
  async store(): Promise<void> {
    const batch = this.#database.batch()
    // Use a chained batch. The array form copies each operation first, which is ten times slower.
    for (const operation of this.#accepted.values()) {
      if (operation.type === 'put') batch.put(operation.key, operation.value)
      else batch.del(operation.key)
    }
    await batch.write({ sync: true })
    // Keys that were both read and written, like heads, are often read again. Let those reads skip table checks.
    for (const key of this.#read) if (this.#accepted.has(key)) this.#check.stored(key)
  }
}
