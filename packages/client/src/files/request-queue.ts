/** Runs a limited number of requests at a time, in the order of their arrival. */
export class RequestQueue {
  readonly #queued: (() => void)[] = []
  #free: number

  constructor(max: number) {
    this.#free = Math.max(1, max)
  }

  async run<A>(request: () => Promise<A>): Promise<A> {
    if (this.#free > 0) this.#free -= 1
    else await new Promise<void>((resolve) => this.#queued.push(resolve))
    try {
      return await request()
    } finally {
      const next = this.#queued.shift()
      if (next === undefined) this.#free += 1
      else next()
    }
  }
}
