/** Reads operations from all sites, applies them, and acknowledges each once its result is stored. */
import type { Consumer, ConsumerMessages, JsMsg } from '@nats-io/jetstream'
import { NatsKvError } from '../errors.ts'
import type { Operation } from '../merge/ports.ts'
import type { Outcome } from '../merge/replica.ts'
import { readAhead, requestOptions } from './consume-limits.ts'
import { Gate } from './gate.ts'
import { REVISION } from './names.ts'
import { decodeOperation } from './operation-codec.ts'
import type { OperationStream } from './operation-stream.ts'
import type { Site } from './site.ts'

/** The delay before a rejected operation is delivered again. */
const REFUSED_MS = 5_000

/** The outcome of processing a message. */
export type Taken = Outcome | 'malformed' | 'foreign' | 'refused'

export function noOperations(): Record<Taken, number> {
  return { applied: 0, known: 0, beaten: 0, settled: 0, malformed: 0, foreign: 0, refused: 0 }
}

export interface OperationReaderOptions {
  readonly source: OperationStream
  readonly take: (operation: Operation) => Promise<Outcome>
  /** Resolves once the stamps of all operations applied so far are stored. */
  readonly stored: () => Promise<void>
  /** Republishes a third-party operation on this site's subject, so that other sites can fetch it. */
  readonly relay: (operation: Operation) => Promise<void>
  /** The maximum number of operations per pull request, and how long the request waits for them. */
  readonly fetchBatch: number
  readonly fetchWaitMs: number
  /** Called when operations can no longer be read. */
  readonly onLost: (error: unknown) => void
}

export class OperationReader {
  readonly counts: Record<Taken, number> = noOperations()
  readonly #site: Site
  readonly #options: OperationReaderOptions
  /** Sequence numbers of operations that are being applied. */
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

  /** @param aheads the batch sizes to use initially and after a lost connection */
  async #read(consumer: Consumer, aheads: readonly [number, number]): Promise<void> {
    const gate = new Gate(this.#site.limits.entriesConcurrentMax)
    while (!this.#isStopped) {
      const messagesMax = aheads[this.#isCareful ? 1 : 0]
      this.#messages = await consumer.consume({
        max_messages: messagesMax,
        ...requestOptions(this.#options.fetchWaitMs),
      })
      for await (const message of this.#messages) {
        const leave = await gate.enter(message.data.length)
        void this.#take(message).finally(leave)
      }
      if (this.#site.connection.isClosed()) return
    }
  }

  async #take(message: JsMsg): Promise<void> {
    const { seq } = message
    // Ignore redeliveries of an operation that is still being applied.
    if (this.#inProgress.has(seq)) return
    this.#inProgress.add(seq)
    try {
      const taken = await this.#apply(message)
      this.counts[taken] += 1
      await this.#options.stored()
      message.ack()
    } catch (error) {
      this.#refuse(message, error)
    } finally {
      this.#inProgress.delete(seq)
    }
  }

  async #apply(message: JsMsg): Promise<Taken> {
    const header = (name: string): string => message.headers?.get(name) ?? ''
    const received = decodeOperation(message.data, header, this.#site.limits)
    if (received.bucket !== this.#site.bucket) return 'foreign'
    const taken = await this.#options.take(received.operation)
    const { source, relay } = this.#options
    const isForeign = header(REVISION) === ''
    if (isForeign && source.route === 'own-subjects' && message.subject === source.options.subject)
      await relay(received.operation)
    return taken
  }

  #refuse(message: JsMsg, error: unknown): void {
    const { logger } = this.#site
    const { subject, seq } = message
    const code = error instanceof NatsKvError ? error.code : undefined
    if (code === 'NATS_KV_OPERATION' || code === 'NATS_KV_TOO_LARGE') {
      this.counts[code === 'NATS_KV_OPERATION' ? 'malformed' : 'refused'] += 1
      logger.warn({ subject, seq, code, why: (error as Error).message }, 'skipping a message that cannot be applied')
      // Pass no reason to `term`, because servers before 2.11 do not support one.
      message.term()
      return
    }
    this.counts.refused += 1
    logger.error({ err: error, subject, seq }, 'failed to apply an operation; will retry')
    message.nak(REFUSED_MS)
  }
}
