/** Passes every entry of the bucket to the replica: first the existing entries, then each write. */
import type { JsMsg } from '@nats-io/jetstream'
import type { BucketEntry } from '../merge/ports.ts'
import type { Reading } from '../merge/replica.ts'
import { readAhead } from './consume-limits.ts'
import { Follower } from './follower.ts'
import { Gate } from './gate.ts'
import { keyOf, streamOf, subjectOf } from './names.ts'
import { entryOf } from './nats-bucket.ts'
import { millisecondsOf } from './recovery.ts'
import type { Site } from './site.ts'

export interface BucketReaderOptions {
  readonly take: (entry: BucketEntry, reading: Reading) => Promise<void>
  /** Whether the entry needs no processing, because the replica wrote it. */
  readonly isKnown: (key: string, revision: number) => boolean
  /** Called when the bucket can no longer be read. */
  readonly onLost: (error: unknown) => void
}

export class BucketReader {
  readonly #site: Site
  readonly #options: BucketReaderOptions
  readonly #follower: Follower
  /** The revision that should arrive next, and the first one that did not arrive. */
  #next = 1
  #gap: number | undefined

  constructor(site: Site, options: BucketReaderOptions) {
    const { stream: client, manager, bucket, connection, limits } = site
    this.#site = site
    this.#options = options
    this.#follower = new Follower({
      client,
      manager,
      health: site.health,
      stream: streamOf(bucket),
      subject: subjectOf(bucket, '>'),
      readAhead: readAhead(connection, { bytesMax: limits.readAheadBytes, messagesMax: limits.entriesConcurrentMax }),
    })
  }

  /** Resolves once all existing entries are processed. */
  async start(): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#read(resolve).catch((error) => {
        reject(error)
        this.#options.onLost(error)
      })
    })
  }

  async stop(): Promise<void> {
    await this.#follower.stop()
  }

  /** Whether the server had no further entries when it sent the last one. */
  get isCaughtUp(): boolean {
    return this.#follower.pending === 0
  }

  /**
   * Returns the first revision up to `due` that has not arrived since the last call; the caller takes care of all later
   * ones. Usually such entries were overwritten before they were sent.
   */
  takeGap(due: number): number | undefined {
    const gap = this.#gap ?? this.#next
    if (gap > due) return undefined
    this.#gap = undefined
    this.#next = Math.max(this.#next, due + 1)
    return gap
  }

  async #read(caughtUp: () => void): Promise<void> {
    const gate = new Gate(this.#site.limits.entriesConcurrentMax)
    let first: Promise<void>[] | undefined = []
    for await (const message of this.#follower.read()) {
      if (message !== undefined && message.seq >= this.#next) {
        if (first === undefined && message.seq > this.#next) this.#gap ??= this.#next
        this.#next = message.seq + 1
      }
      if (message !== undefined && (first !== undefined || !this.#isKnown(message))) {
        const leave = await gate.enter(message.data.length)
        const done = this.#take(message, first === undefined ? 'next' : 'last').finally(leave)
        first?.push(done)
      }
      if (first === undefined || (message?.info.pending ?? 0) > 0) continue
      void Promise.all(first).then(caughtUp)
      first = undefined
    }
  }

  #isKnown({ subject, seq }: JsMsg): boolean {
    return this.#options.isKnown(keyOf(this.#site.bucket, subject), seq)
  }

  #take(message: JsMsg, reading: Reading): Promise<void> {
    const { bucket, retry } = this.#site
    const entry = entryOf(bucket, message, message.headers, millisecondsOf(message))
    return retry('process an entry', () => this.#options.take(entry, reading))
  }
}
