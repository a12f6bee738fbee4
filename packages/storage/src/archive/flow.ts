import type { ArchiveLimits } from './limits.ts'

/** A task for one item, and the approximate memory that it uses while running. */
export interface Work {
  readonly bytes: number
  readonly work: () => Promise<void>
}

/** Runs tasks concurrently, limiting their number and memory use. Starts no new task after a failure. */
export class Flow {
  readonly #limits: Pick<ArchiveLimits, 'inFlightDocumentsMax' | 'inFlightBytesMax'>
  readonly #running = new Set<Promise<void>>()
  #bytes = 0
  #failure: { readonly error: unknown } | undefined

  constructor(limits: Pick<ArchiveLimits, 'inFlightDocumentsMax' | 'inFlightBytesMax'>) {
    this.#limits = limits
  }

  /** Processes items concurrently. Waits for all started tasks before resolving or rejecting. */
  async each<T>(items: AsyncIterable<T>, workOf: (item: T) => Work | undefined): Promise<void> {
    try {
      for await (const item of items) {
        const work = workOf(item)
        if (work) await this.#begin(work)
      }
    } finally {
      await Promise.all(this.#running)
    }
    this.#throwFailure()
  }

  /** Starts a task as soon as the concurrency and memory limits allow. */
  async #begin({ bytes, work }: Work): Promise<void> {
    const { inFlightDocumentsMax, inFlightBytesMax } = this.#limits
    const isFull = () => this.#running.size >= inFlightDocumentsMax || this.#bytes + bytes > inFlightBytesMax
    while (this.#running.size > 0 && isFull()) await Promise.race(this.#running)
    this.#throwFailure()
    this.#bytes += bytes
    const done = work()
      .catch((error: unknown) => {
        this.#failure ??= { error }
      })
      .finally(() => {
        this.#bytes -= bytes
        this.#running.delete(done)
      })
    this.#running.add(done)
  }

  #throwFailure(): void {
    if (this.#failure) throw this.#failure.error
  }
}
