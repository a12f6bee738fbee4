/**
 * Maps that are kept in the agent's store. A second value has only the entries that changed since the maps were last
 * stored whole, so that a few changes do not cost as much as all entries.
 */
import { randomUUID } from 'node:crypto'
import type { Store } from '@joinery/sync'

type Values = Pick<Store, 'value' | 'setValue'>

export class StoredTables<Rows extends Record<string, unknown>> {
  isDirty = false
  readonly #store: Values
  readonly #name: string
  readonly #tables: ReadonlyMap<keyof Rows, Table>
  /** Ties the recent entries to the whole that they amend. Undefined if the next write must be whole. */
  #generation: string | undefined

  constructor(store: Values, name: string, tables: readonly (keyof Rows & string)[]) {
    this.#store = store
    this.#name = name
    this.#tables = new Map(tables.map((table) => [table, { all: new Map(), recent: new Map() }]))
  }

  get<T extends keyof Rows>(table: T, key: string): Rows[T] | undefined {
    return this.#tables.get(table)?.all.get(key) as Rows[T] | undefined
  }

  set<T extends keyof Rows>(table: T, key: string, value: Rows[T]): void {
    const { all, recent } = this.#tables.get(table) as Table
    all.set(key, value)
    recent.set(key, value)
    this.isDirty = true
  }

  async load(): Promise<void> {
    const whole = await this.#read(this.#name)
    const amendment = await this.#read(`${this.#name}/recent`)
    this.#generation = whole.generation
    for (const [name, table] of this.#tables) {
      table.recent = new Map(amendment.generation === whole.generation ? amendment[name] : [])
      table.all = new Map([...(whole[name] ?? []), ...table.recent])
    }
  }

  /** Stores the entries as they are now, once `durable` has resolved. */
  async save(durable: Promise<void>): Promise<void> {
    // Near the square root of the size, both kinds of write cost the same on average.
    const isWhole = this.#generation === undefined || this.#count('recent') ** 2 > 2 * this.#count('all')
    const generation = isWhole ? randomUUID() : this.#generation
    const rows = Array.from(this.#tables, ([name, { all, recent }]) => [name, [...(isWhole ? all : recent)]])
    const text = JSON.stringify({ ...Object.fromEntries(rows), generation })
    if (isWhole) for (const { recent } of this.#tables.values()) recent.clear()
    this.isDirty = false
    this.#generation = undefined
    try {
      await durable
      await this.#store.setValue(isWhole ? this.#name : `${this.#name}/recent`, text)
      this.#generation = generation
    } catch (error) {
      this.isDirty = true
      throw error
    }
  }

  async #read(name: string): Promise<Stored<Rows>> {
    return JSON.parse((await this.#store.value(name)) ?? '{}')
  }

  #count(part: keyof Table): number {
    return [...this.#tables.values()].reduce((sum, table) => sum + table[part].size, 0)
  }
}

interface Table {
  all: Map<string, unknown>
  recent: Map<string, unknown>
}

type Stored<Rows> = { readonly generation?: string } & { readonly [T in keyof Rows]?: [string, unknown][] }
