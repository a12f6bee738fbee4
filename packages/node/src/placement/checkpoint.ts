import { boundValue, ownValuePrefix, type Store, setBoundValue } from '@joinery/sync'

const NAME = `${ownValuePrefix}node/complete-shards`

/** The stored record of which shards are complete. A copied or restored store has none. */
export class Checkpoint {
  readonly #store: Store
  value: string | undefined

  private constructor(store: Store, value: string | undefined) {
    this.#store = store
    this.value = value
  }

  static async open(store: Store): Promise<Checkpoint> {
    return new Checkpoint(store, await boundValue(store, NAME))
  }

  async save(value: string): Promise<void> {
    await setBoundValue(this.#store, NAME, value)
    this.value = value
  }
}
