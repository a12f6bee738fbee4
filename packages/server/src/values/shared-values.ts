/** Small values under a name prefix, persisted in the store, cached in memory and shared by all servers. */
import type { Store } from '@joinery/sync'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import { announceChange } from './announce.ts'
import type { SharedKind } from './setting-kinds.ts'

export interface SharedValuesOptions {
  readonly store: Pick<Store, 'value' | 'values' | 'setValue' | 'turn'>
  readonly random: (bytes: number) => Uint8Array
  readonly kind: SharedKind
}

/** The mutex key that serializes reads and writes, so that a slow read does not undo a write. */
const LOCK = 'values'

export class SharedValues {
  readonly #options: SharedValuesOptions
  readonly #watchers = new Set<(changed: readonly string[]) => void>()
  readonly #mutex = new KeyedMutex()
  #texts: ReadonlyMap<string, string> = new Map()
  /** The last marker read. Starts as null to force the first load, since a crash can leave values but no marker. */
  #changed: string | undefined | null = null

  constructor(options: SharedValuesOptions) {
    this.#options = options
  }

  /** All values, keyed by name without the prefix. */
  get all(): ReadonlyMap<string, string> {
    return this.#texts
  }

  /**
   * Runs `write`, whose `set` stores a value or removes it, then notifies watchers and other servers. Resolves when the
   * changes are durable.
   */
  edit<T>(write: (set: (name: string, text: string | undefined) => Promise<void>) => Promise<T>): Promise<T> {
    const { store, random, kind } = this.#options
    return this.#mutex.run(LOCK, async () => {
      const texts = new Map(this.#texts)
      const result = await write(async (name, text) => {
        await store.setValue(kind.prefix + name, text)
        texts.delete(name)
        if (text !== undefined) texts.set(name, text)
      })
      this.#take(texts)
      await store.setValue(kind.marker, Buffer.from(random(8)).toString('hex'))
      await announceChange(store)
      return result
    })
  }

  /** Sets a value to `make(before)` under a store lock, so that no other server changes it in between. */
  change(name: string, make: (before: string | undefined) => string | undefined): Promise<void> {
    const { store, kind } = this.#options
    return this.edit(async (set) => {
      // The empty tenant id keeps this lock key distinct from all document keys.
      const endTurn = await store.turn?.({ tenant: '', id: kind.prefix + name })
      try {
        await set(name, make(await this.stored(name)))
      } finally {
        endTurn?.()
      }
    })
  }

  /** Reads a value from the store, where another server may have changed it since the last refresh. */
  stored(name: string): Promise<string | undefined> {
    return this.#options.store.value(this.#options.kind.prefix + name)
  }

  /** Loads changes made by other servers. Reads only one small value if there are none. */
  refresh(): Promise<void> {
    const { store, kind } = this.#options
    return this.#mutex.run(LOCK, async () => {
      // Read the marker before the values, so that a concurrent change is detected by the next refresh.
      const changed = await store.value(kind.marker)
      if (changed === this.#changed) return
      const values = await store.values(kind.prefix)
      this.#take(new Map(values.map(({ name, value }) => [name.slice(kind.prefix.length), value])))
      this.#changed = changed
    })
  }

  #take(texts: ReadonlyMap<string, string>): void {
    const before = this.#texts
    this.#texts = texts
    const names = new Set([...before.keys(), ...texts.keys()])
    const changed = [...names].filter((name) => before.get(name) !== texts.get(name))
    for (const onUpdate of [...this.#watchers]) onUpdate(changed)
  }

  /** Calls `onUpdate` once after each edit or reload. Returns a function that unsubscribes. */
  watchAll(onUpdate: (changed: readonly string[]) => void): () => void {
    this.#watchers.add(onUpdate)
    return () => this.#watchers.delete(onUpdate)
  }

  /** Calls `onChange` with the name of each changed value. Returns a function that unsubscribes. */
  watch(onChange: (name: string) => void): () => void {
    return this.watchAll((changed) => {
      for (const name of changed) onChange(name)
    })
  }
}
