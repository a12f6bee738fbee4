/** A task takes one extra semaphore permit for each multiple of this payload size. */
const BYTES_PER_PLACE = 32 * 1_024

/** A weighted FIFO semaphore that limits concurrent tasks. Tasks with large values take several permits. */
export class Gate {
  readonly #places: number
  #free: number
  readonly #waiting: { readonly places: number; readonly enter: () => void }[] = []

  constructor(places: number) {
    this.#places = places
    this.#free = places
  }

  /** Waits until enough permits are free. Resolves with a function that releases them. */
  async enter(bytes = 0, tasks = 1): Promise<() => void> {
    const places = Math.min(tasks + Math.floor(bytes / BYTES_PER_PLACE), this.#places)
    if (this.#waiting.length === 0 && this.#free >= places) this.#free -= places
    else await new Promise<void>((enter) => this.#waiting.push({ places, enter }))
    return () => this.#leave(places)
  }

  #leave(places: number): void {
    this.#free += places
    for (let next = this.#waiting[0]; next !== undefined && this.#free >= next.places; next = this.#waiting[0]) {
      this.#free -= next.places
      this.#waiting.shift()
      next.enter()
    }
  }
}
