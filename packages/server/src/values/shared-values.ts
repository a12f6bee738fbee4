/** Small values under a name prefix, persisted in the store, cached in memory and shared by all servers. */
import type { Store } from '@joinery/sync'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import { announceChange } from './announce.ts'

export interface SharedValuesOptions {
  readonly store: Pick<Store, 'value' | 'values' | 'setValue' | 'turn'>
  readonly random: (bytes: number) => Uint8Array
  readonly prefix: string
  /** The name of a value that is rewritten on every change, so that polling needs only one read. */
  readonly marker: string
}

/** The mutex key that serializes reads and writes, so that a slow read does not undo a write. */
const LOCK = 'values'

export class SharedValues {
  readonly #options: SharedValuesOptions
  readonly #watchers = new Set<(name: string) => void>()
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

  /** Sets a value to `make(before)`, or removes it if that is undefined. Resolves when the change is durable. */
  change(name: string, make: (before: string | undefined) => string | undefined): Promise<void> {
    const { store, random, prefix, marker } = this.#options
    return this.#mutex.run(LOCK, async () => {
      const text = await this.#replace(prefix + name, make)
      const others = [...this.#texts].filter(([other]) => other !== name)
      this.#take(new Map(text === undefined ? others : [...others, [name, text]]))
      await store.setValue(marker, Buffer.from(random(8)).toString('hex'))
      await announceChange(store)
    })
  }

  /** Updates a value under a store lock, so that no other server changes it between the read and the write. */
  async #replace(name: string, make: (before: string | undefined) => string | undefined): Promise<string | undefined> {
    const { store } = this.#options
    // The empty tenant id keeps this lock key distinct from all document keys.
    const endTurn = await store.turn?.({ tenant: '', id: name })
    try {
      const text = make(await store.value(name))
      await store.setValue(name, text)
      return text
    } finally {
      endTurn?.()
    }
  }

  /** Loads changes made by other servers. Reads only one small value if there are none. */
  refresh(): Promise<void> {
    const { store, prefix, marker } = this.#options
    return this.#mutex.run(LOCK, async () => {
      // Read the marker before the values, so that a concurrent change is detected by the next refresh.
      const changed = await store.value(marker)
      if (changed === this.#changed) return
      const values = await store.values(prefix)
      this.#take(new Map(values.map(({ name, value }) => [name.slice(prefix.length), value])))
      this.#changed = changed
    })
  }

  #take(texts: ReadonlyMap<string, string>): void {
    const before = this.#texts
    this.#texts = texts
    for (const name of new Set([...before.keys(), ...texts.keys()])) {
      if (before.get(name) !== texts.get(name)) for (const onChange of [...this.#watchers]) onChange(name)
    }
  }

  /** Calls `onChange` with the name of each changed value. Returns a function that unsubscribes. */
  watch(onChange: (name: string) => void): () => void {
    this.#watchers.add(onChange)
    return () => this.#watchers.delete(onChange)
  }
}
