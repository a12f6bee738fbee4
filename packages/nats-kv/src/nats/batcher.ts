/**
 * Collects items into batches, as in a group commit: a batch is sent when it is full or when no other is on its way.
 * So batches grow with the load, and a lone item does not wait.
 */
export interface BatcherOptions<Item> {
  readonly itemsMax: number
  readonly bytesMax: number
  readonly send: (items: readonly Item[]) => Promise<void>
}

interface Batch<Item> {
  readonly items: Item[]
  bytes: number
  readonly sent: Promise<void>
  readonly settle: (sent: Promise<void>) => void
}

export class Batcher<Item> {
  readonly #options: BatcherOptions<Item>
  #open: Batch<Item> | undefined
  #sending = 0

  constructor(options: BatcherOptions<Item>) {
    this.#options = options
  }

  /** Resolves once the batch with this item has been sent. The item must fit into an empty batch. */
  add(item: Item, bytes: number): Promise<void> {
    const { itemsMax, bytesMax } = this.#options
    if (this.#open?.items.length === itemsMax || (this.#open?.bytes ?? 0) + bytes > bytesMax) this.#send()
    this.#open ??= this.#begin()
    this.#open.items.push(item)
    this.#open.bytes += bytes
    return this.#open.sent
  }

  #begin(): Batch<Item> {
    const { promise: sent, resolve: settle } = Promise.withResolvers<void>()
    setImmediate(() => this.#sendIfIdle())
    return { items: [], bytes: 0, sent, settle }
  }

  #sendIfIdle(): void {
    if (this.#sending === 0) this.#send()
  }

  #send(): void {
    const batch = this.#open
    if (batch === undefined) return
    this.#open = undefined
    this.#sending += 1
    batch.settle(
      this.#options.send(batch.items).finally(() => {
        this.#sending -= 1
        this.#sendIfIdle()
      }),
    )
  }
}
