/** Reads operations from all sites, applies them, and acknowledges each message once its results are stored. */
import { setTimeout as delay } from 'node:timers/promises'
import type { Consumer, ConsumerMessages, JsMsg } from '@nats-io/jetstream'
import { NatsKvError } from '../errors.ts'
import type { Operation } from '../merge/ports.ts'
import type { Outcome } from '../merge/replica.ts'
import { readAhead, requestOptions } from './consume-limits.ts'
import { Gate } from './gate.ts'
import { decodeOperations, type ReceivedOperation } from './operation-codec.ts'
import type { OperationStream } from './operation-stream.ts'
import type { Site } from './site.ts'

/** The delay before a rejected operation is delivered again. */
const REFUSED_MS = 5_000
const RETRY_MS = 250

/** The outcome of processing an operation. */
export type Taken = Outcome | 'malformed' | 'foreign' | 'refused'

export function noOperations(): Record<Taken, number> {
  return { applied: 0, known: 0, beaten: 0, settled: 0, malformed: 0, foreign: 0, refused: 0 }
}

export interface OperationReaderOptions {
  readonly source: OperationStream
  readonly take: (operation: Operation) => Promise<Outcome>
  /** Resolves once the stamps of all operations applied so far are stored. */
  readonly stored: () => Promise<void>
  /** Erases the values of a key up to an operation from the stream. Resolves once the message may be acknowledged. */
  readonly erase: (operation: Operation, seq: number) => Promise<void>
  /** Whether the history of a key begins with a purge. */
  readonly wasPurged: (key: string) => Promise<boolean>
  /** The maximum number of messages per pull request, and how long the request waits for them. */
  readonly fetchBatch: number
  readonly fetchWaitMs: number
  /** Called when operations can no longer be read. */
  readonly onLost: (error: unknown) => void
}

export class OperationReader {
  readonly counts: Record<Taken, number> = noOperations()
  readonly #site: Site
  readonly #options: OperationReaderOptions
  /** Sequence numbers of the messages that are being applied. */
  readonly #inProgress = new Set<number>()
  #messages: ConsumerMessages | undefined
  #isStopped = false
  #isCareful = false

  constructor(site: Site, options: OperationReaderOptions) {
    this.#site = site
    this.#options = options
  }

  async start(): Promise<void> {
    const { stream, manager, connection, limits } = this.#site
    const { source, fetchBatch, onLost } = this.#options
    const { name, durable } = source.options
    const consumer = await stream.consumers.get(name, durable)
    const ahead = readAhead(connection, { bytesMax: limits.readAheadBytes, messagesMax: fetchBatch })
    const { state } = await manager.streams.info(name)
    this.#read(consumer, [ahead(state), ahead()]).catch(onLost)
    void this.#watch()
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#messages?.close()
  }

  /** Reduces the batch size after a reconnect, so that redeliveries do not overload the connection again. */
  async #watch(): Promise<void> {
    for await (const { type } of this.#site.connection.status()) {
      if (type !== 'reconnect' || this.#isCareful) continue
      this.#isCareful = true
      void this.#messages?.close()
    }
  }

  /**
   * Requests the next messages only when those of the last request have begun. The client's `consume` would request
   * them on arrival, until so many batches wait that the server delivers them again.
   *
   * @param aheads the number of messages per request, initially and after a lost connection
   */
  async #read(consumer: Consumer, aheads: readonly [number, number]): Promise<void> {
    const { connection, limits, logger } = this.#site
    const gate = new Gate(limits.entriesConcurrentMax)
    while (!this.#isStopped && !connection.isClosed()) {
      this.#messages = await consumer.fetch({
        max_messages: aheads[this.#isCareful ? 1 : 0],
        ...requestOptions(this.#options.fetchWaitMs),
      })
      try {
        for await (const message of this.#messages) await this.#admit(message, gate)
      } catch (error) {
        // `watchBucket` reports a consumer that is gone or stays unavailable.
        logger.debug({ err: error }, 'a request for operations failed: retrying')
        await delay(RETRY_MS)
      }
    }
  }

  /** Resolves once the operations of a message have begun. */
  async #admit(message: JsMsg, gate: Gate): Promise<void> {
    const { seq, data } = message
    // Ignore redeliveries of a message that is still being applied.
    if (this.#inProgress.has(seq)) return
    const operations = this.#decode(message)
    if (operations === undefined) return
    const leave = await gate.enter(data.length, operations.length)
    this.#inProgress.add(seq)
    void this.#take(message, operations, leave)
      .catch((error) => this.#site.logger.debug({ err: error, seq }, 'failed to acknowledge: NATS will deliver again'))
      .finally(() => this.#inProgress.delete(seq))
  }

  /** Returns undefined for a malformed message, which is not delivered again. */
  #decode(message: JsMsg): readonly ReceivedOperation[] | undefined {
    try {
      return decodeOperations(message.data, (name) => message.headers?.get(name) ?? '', this.#site.limits)
    } catch (error) {
      if (!(error instanceof NatsKvError)) throw error
      this.counts.malformed += 1
      this.#reportSkipped(message, error)
      message.term()
      return undefined
    }
  }

  async #take(message: JsMsg, operations: readonly ReceivedOperation[], leave: () => void): Promise<void> {
    const erasures: Promise<void>[] = []
    const areDone = await Promise.all(operations.map((received) => this.#apply(message, received, erasures)))
    await this.#options.stored()
    leave()
    if (areDone.includes(false)) return message.nak(REFUSED_MS)
    if (erasures.length > 0) await Promise.all(erasures)
    message.ack()
  }

  /** Returns false if the operation has to be delivered again. */
  async #apply(message: JsMsg, received: ReceivedOperation, erasures: Promise<void>[]): Promise<boolean> {
    const { bucket, operation } = received
    try {
      const isOurs = bucket === this.#site.bucket
      const taken = isOurs ? await this.#options.take(operation) : 'foreign'
      const erases = isOurs && (operation.purges || (taken === 'beaten' && (await this.#holdsPurged(received))))
      if (erases) erasures.push(this.#options.erase(operation, message.seq))
      this.counts[taken] += 1
      return true
    } catch (error) {
      this.counts.refused += 1
      if (error instanceof NatsKvError && error.code === 'NATS_KV_TOO_LARGE') {
        this.#reportSkipped(message, error)
        return true
      }
      const { subject, seq } = message
      this.#site.logger.error({ err: error, subject, seq }, 'failed to apply an operation; will retry')
      return false
    }
  }

  /** A value can arrive after the purge of its key, except at the site that wrote it. */
  async #holdsPurged({ operation: { key, value, stamp }, revision }: ReceivedOperation): Promise<boolean> {
    const isOwn = stamp.node === this.#site.node && revision > 0
    return value !== undefined && !isOwn && (await this.#options.wasPurged(key))
  }

  #reportSkipped({ subject, seq }: JsMsg, { code, message: why }: NatsKvError): void {
    this.#site.logger.warn({ subject, seq, code, why }, 'skipping a message that cannot be applied')
  }
}
