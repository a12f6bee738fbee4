/** Erases purged values from this site's operation stream. One scan of the stream serves all purges that wait. */
import { setTimeout as delay } from 'node:timers/promises'
import { JetStreamApiError } from '@nats-io/jetstream'
import type { KeyTable } from '../merge/key-table.ts'
import type { Operation, OperationLog } from '../merge/ports.ts'
import { compareStamps, type Stamp } from '../merge/stamp.ts'
import type { OperationStreamOptions } from './operation-stream.ts'
import { operationsOf } from './recovery.ts'
import { replay } from './replay.ts'
import type { Site } from './site.ts'

/** After a scan, the agent waits this many times as long before the next one. */
const REST = 4
const DELETIONS_AT_ONCE = 32
const UNAVAILABLE = 503

interface Round {
  /** By key, the stamp up to which values are erased. */
  readonly stamps: Map<string, Stamp>
  /** The sequence number of the first message that asked for this round. */
  first: number
  readonly done: Promise<void>
}

export class LogEraser {
  readonly #site: Site
  readonly #stream: OperationStreamOptions
  readonly #table: KeyTable
  readonly #log: OperationLog
  #next: Round | undefined
  #rested: Promise<void> = Promise.resolve()

  constructor(site: Site, stream: OperationStreamOptions, table: KeyTable, log: OperationLog) {
    this.#site = site
    this.#stream = stream
    this.#table = table
    this.#log = log
  }

  /**
   * Erases the values of a key up to an operation. Resolves once its message may be acknowledged. Only the first
   * message of a round waits for the scan, because a restarted agent reads all later ones again.
   */
  async erase({ key, stamp }: Operation, seq: number): Promise<void> {
    this.#next ??= { stamps: new Map(), first: seq, done: this.#run() }
    const round = this.#next
    if (compareStamps(stamp, round.stamps.get(key) ?? stamp) >= 0) round.stamps.set(key, stamp)
    round.first = Math.min(round.first, seq)
    if (seq === round.first) await round.done
  }

  async #run(): Promise<void> {
    await this.#rested
    const round = this.#next as Round
    this.#next = undefined
    const beganMs = performance.now()
    const scan = this.#site.retry('erase purged values', () => this.#scan(round))
    this.#rested = scan.then(() => delay(REST * (performance.now() - beganMs), undefined, { ref: false }))
    await scan
  }

  async #scan({ stamps, first }: Round): Promise<void> {
    const { name: stream, subject: own } = this.#stream
    const isPurged = ({ key, value, stamp, purges }: Operation): boolean => {
      const limit = stamps.get(key)
      return value !== undefined && limit !== undefined && compareStamps(stamp, limit) < (purges ? 0 : 1)
    }
    const found = new Map<number, readonly Operation[]>()
    const deleteFound = () => Promise.all([...found].map(([seq, rest]) => this.#delete(seq, rest)))
    for await (const message of replay(this.#site, { stream, subject: '>', from: 1 })) {
      const received = operationsOf(this.#site, message).filter(({ bucket }) => bucket === this.#site.bucket)
      const operations = received.map(({ operation }) => operation)
      if (!operations.some(isPurged)) continue
      // A batch can only be deleted whole, and some site may not have read the rest of it yet.
      const unread = message.subject === own || message.seq >= first ? operations : []
      found.set(
        message.seq,
        unread.filter((each) => !isPurged(each) && (each.purges || this.#isCurrent(each))),
      )
      if (found.size < DELETIONS_AT_ONCE) continue
      await deleteFound()
      found.clear()
    }
    await deleteFound()
  }

  /** Deletes a message, after publishing again those of its operations that are still needed. */
  async #delete(seq: number, rest: readonly Operation[]): Promise<void> {
    const { manager, logger } = this.#site
    await Promise.all(rest.map((operation) => this.#log.publish(operation, 0)))
    await manager.streams.deleteMessage(this.#stream.name, seq, false).catch((error) => {
      if (!(error instanceof JetStreamApiError) || error.status === UNAVAILABLE) throw error
      logger.warn({ err: error, seq }, 'NATS refused to delete a purged value from the operation stream')
    })
  }

  #isCurrent({ key, stamp }: Operation): boolean {
    return compareStamps(stamp, this.#table.get(key)?.stamp ?? stamp) >= 0
  }
}
