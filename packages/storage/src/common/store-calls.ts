/** Dispatches store calls to the adapter: queues writes, wraps errors, and makes `close` wait for pending calls. */
import type { DocumentKey, Page, PageOptions, StoredSnapshot } from '@joinery/sync'
import { StoreError } from '@joinery/sync/internal/store'
import type { Adapter, Answer, Range, Reads, Transaction, Write } from './adapter.ts'
import { checkLimit } from './arguments.ts'
import { type Ask, readIntact, readSnapshot } from './checked-reads.ts'
import type { Unchecked } from './checksums.ts'
import { compressed, decompressed, isToCompress } from './compression.ts'
import type { QueueLimits } from './limits.ts'
import { OpenCalls } from './open-calls.ts'
import { type WriteQueue, writeQueue } from './write-queue.ts'

export interface AdapterStoreOptions {
  readonly limits: QueueLimits
  /** Defers a flush until the I/O of the current event loop turn has been handled. */
  readonly schedule: (run: () => void) => void
}

interface Listing<Source, T, Place> {
  readonly placeOf: (cursor: string) => Place
  readonly cursorOf: (last: T) => string
  readonly read: (reads: Reads<Source>, source: Source, range: Range<Place>) => Answer<readonly Unchecked<T>[]>
  readonly check: (found: Unchecked<T>) => T
}

export class StoreCalls<Source, Writing extends Transaction> {
  readonly submit: WriteQueue<Write<Writing>>['submit']
  readonly #queue: WriteQueue<Write<Writing>>
  readonly #adapter: Adapter<Source, Writing>
  readonly #open = new OpenCalls(() => this.#release())
  /** Snapshots are compressed one at a time, because flushes use the same thread pool. */
  #compressing: Promise<unknown> = Promise.resolve()
  #compressingBytes = 0
  readonly #limits: QueueLimits

  constructor(adapter: Adapter<Source, Writing>, { limits, schedule }: AdapterStoreOptions) {
    const after = (ms: number, run: () => void): unknown => setTimeout(run, ms)
    this.#queue = writeQueue({ flush: (writes) => adapter.flush(writes), schedule, after, limits })
    this.submit = this.#queue.submit
    this.#adapter = adapter
    this.#limits = limits
  }

  close(): Promise<void> {
    return this.#open.close()
  }

  async #release(): Promise<void> {
    await this.#queue.drained()
    try {
      await this.#adapter.release()
    } catch (error) {
      throw this.#adapter.failure(error, 'the store did not close cleanly')
    }
  }

  snapshot(key: DocumentKey): Promise<StoredSnapshot | undefined> {
    const { compression } = this.#adapter
    return this.run(async (ask) => {
      const stored = await readSnapshot(ask, key)
      return stored && compression ? decompressed(compression, key, stored) : stored
    })
  }

  /** Compresses a snapshot if appropriate, then passes it to `submit`. Compression does not block other writes. */
  storeSnapshot(snapshot: StoredSnapshot, submit: (stored: StoredSnapshot) => Promise<void>): Promise<void> {
    const { compression } = this.#adapter
    if (!compression || !isToCompress(snapshot)) return submit(snapshot)
    const { length } = snapshot.bytes
    if (this.#compressingBytes > 0 && this.#compressingBytes + length > this.#limits.queueBytesMax) {
      throw new StoreError('STORE_BUSY', 'too many pending writes')
    }
    this.#compressingBytes += length
    const stored = this.#compressing.then(() => this.attempt(() => compressed(compression, snapshot)))
    const leave = (): void => {
      this.#compressingBytes -= length
    }
    // Errors reach the caller through `stored`, so they are ignored here.
    this.#compressing = stored.then(leave, leave)
    return this.run(() => stored.then(submit))
  }

  async page<T, Place>(
    { cursor, limit, onDamaged }: PageOptions,
    { placeOf, cursorOf, read, check }: Listing<Source, T, Place>,
  ): Promise<Page<T>> {
    this.requireOpen()
    checkLimit(limit)
    const after = cursor === undefined ? undefined : placeOf(cursor)
    // Fetch one extra item to find out whether there is a next page.
    const found = await this.list(read, check, { after, limit: limit + 1, onDamaged })
    const items = found.slice(0, limit)
    return found.length > limit ? { items, cursor: cursorOf(items.at(-1)!) } : { items }
  }

  list<T, Place>(
    read: (
      reads: Reads<Source>,
      source: Source,
      range: { readonly after: Place; readonly limit: number },
    ) => Answer<readonly Unchecked<T>[]>,
    check: (found: Unchecked<T>) => T,
    options: Pick<PageOptions, 'limit' | 'onDamaged'> & { readonly after: Place },
  ): Promise<readonly T[]> {
    const { after } = options
    return this.run((ask) =>
      readIntact((limit) => ask((reads, source) => read(reads, source, { after, limit })), check, options),
    )
  }

  /** Runs a call, which may read from the adapter several times. `close` waits for it to finish. */
  run<R>(call: (ask: Ask<Source>) => Answer<R>): Promise<R> {
    return this.#open.run(() => call(this.#ask))
  }

  readonly #ask: Ask<Source> = (read) => {
    const { reads, source, guard } = this.#adapter
    const run = () => read(reads, source)
    return this.attempt(guard ? () => guard(run) : run)
  }

  attempt<T>(read: () => Answer<T>): Answer<T> {
    const refuse = (error: unknown): never => {
      throw this.#adapter.failure(error, 'cannot read the store')
    }
    try {
      const answer = read()
      return answer instanceof Promise ? answer.catch(refuse) : answer
    } catch (error) {
      return refuse(error)
    }
  }

  requireOpen(): void {
    this.#open.requireOpen()
  }
}
