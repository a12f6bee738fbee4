/** Listener sets, and observable values whose identity changes only with their content. */

export class Listeners<A extends readonly unknown[]> {
  readonly #all = new Set<(...args: A) => void>()

  add(listener: (...args: A) => void): () => void {
    // Wrap the listener, so that the same function can be added twice.
    const own = (...args: A): void => listener(...args)
    this.#all.add(own)
    return () => this.#all.delete(own)
  }

  emit(...args: A): void {
    for (const listener of [...this.#all]) callSafely(() => listener(...args))
  }

  clear(): void {
    this.#all.clear()
  }
}

/** Calls a listener. If it throws, the error becomes an unhandled rejection and other listeners still run. */
export function callSafely(listener: () => void): void {
  try {
    listener()
  } catch (error) {
    void Promise.reject(error)
  }
}

/** A value computed on demand. Notifications are batched in a microtask and sent only if it has changed. */
export class Watched<T extends object> {
  readonly #read: () => T
  readonly #listeners = new Listeners<[]>()
  #last: T
  #told: T
  #scheduled = false

  constructor(read: () => T) {
    this.#read = read
    this.#last = read()
    this.#told = this.#last
  }

  get value(): T {
    const now = this.#read()
    if ((Object.keys(now) as (keyof T)[]).some((key) => !Object.is(now[key], this.#last[key]))) this.#last = now
    return this.#last
  }

  listen(listener: () => void): () => void {
    return this.#listeners.add(listener)
  }

  /** Schedules a check for changes. */
  touch(): void {
    if (this.#scheduled) return
    this.#scheduled = true
    void Promise.resolve().then(() => {
      this.#scheduled = false
      const { value } = this
      if (value === this.#told) return
      this.#told = value
      this.#listeners.emit()
    })
  }

  clear(): void {
    this.#listeners.clear()
  }
}
