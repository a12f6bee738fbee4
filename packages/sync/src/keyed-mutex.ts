/** Runs tasks with the same key sequentially in FIFO order, and tasks with different keys concurrently. */
export class KeyedMutex {
  /** Locked keys and their queued tasks. Contention is rare, so the queue is allocated lazily. */
  readonly #held = new Map<string, (() => void)[] | undefined>()
  #tasks = 0

  /** Number of queued and running tasks. */
  get tasks(): number {
    return this.#tasks
  }

  /** Runs a task once all earlier tasks with this key have settled, or immediately if there are none. */
  async run<Result>(key: string, task: () => Promise<Result>): Promise<Result> {
    this.#tasks += 1
    if (this.#held.has(key)) await new Promise<void>((resolve) => this.#wait(key, resolve))
    else this.#held.set(key, undefined)
    try {
      return await task()
    } finally {
      this.#tasks -= 1
      const next = this.#held.get(key)?.shift()
      if (next === undefined) this.#held.delete(key)
      else next()
    }
  }

  /** Resolves when no task is queued or running. */
  async idle(): Promise<void> {
    while (this.#held.size > 0) await this.settled(() => true)
  }

  /** Resolves when all currently queued and running tasks have settled for the keys that match `isChosen`. */
  async settled(isChosen: (key: string) => boolean): Promise<void> {
    await Promise.all([...this.#held.keys()].filter(isChosen).map((key) => this.run(key, async () => {})))
  }

  #wait(key: string, resolve: () => void): void {
    const waiting = this.#held.get(key)
    if (waiting === undefined) this.#held.set(key, [resolve])
    else waiting.push(resolve)
  }
}
