/** A map of reference-counted values, created on first use. */
export class RefCounted<Key, Value> {
  readonly #make: (key: Key) => Value
  readonly #used = new Map<Key, { readonly value: Value; users: number }>()

  constructor(make: (key: Key) => Value) {
    this.#make = make
  }

  take(key: Key): Value {
    const used = this.#used.get(key) ?? { value: this.#make(key), users: 0 }
    used.users += 1
    this.#used.set(key, used)
    return used.value
  }

  /** Releases a reference. Returns true if it was the last one. */
  release(key: Key): boolean {
    const used = this.#used.get(key)
    if (used === undefined) return false
    used.users -= 1
    return used.users === 0 && this.#used.delete(key)
  }
}
