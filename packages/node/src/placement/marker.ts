import { ownValuePrefix, type Store } from '@joinery/sync'

/** A durable flag for work that must be resumed after a restart. */
export class Marker {
  readonly #store: Store
  readonly #name: string
  #isSet = false

  private constructor(store: Store, name: string) {
    this.#store = store
    this.#name = `${ownValuePrefix}node/${name}`
  }

  static async open(store: Store, name: string): Promise<Marker> {
    const marker = new Marker(store, name)
    marker.#isSet = (await store.value(marker.#name)) !== undefined
    return marker
  }

  get isSet(): boolean {
    return this.#isSet
  }

  async set(isSet: boolean): Promise<void> {
    if (isSet !== this.#isSet) await this.#store.setValue(this.#name, isSet ? 'true' : undefined)
    this.#isSet = isSet
  }
}
