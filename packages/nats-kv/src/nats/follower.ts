/**
 * Reads a stream in order and without gaps across reconnects. A disconnect loses in-flight messages that the server
 * counts as delivered, and the NATS client notices only when the next message arrives. This class therefore checks the
 * delivery count in the server's heartbeats, and on any failure resumes after the last received message.
 */
import { setTimeout as delay } from 'node:timers/promises'
import {
  type Consumer,
  type ConsumerMessages,
  DeliverPolicy,
  JetStreamApiCodes,
  JetStreamApiError,
  type JetStreamClient,
  type JetStreamManager,
  type JsMsg,
  type OrderedConsumerOptions,
} from '@nats-io/jetstream'
import { NatsKvError } from '../errors.ts'
import { type ReadAhead, requestOptions } from './consume-limits.ts'
import type { Health } from './health.ts'
import { isFinal } from './nats-errors.ts'
import { identityOf, isSameStream, type StreamIdentity } from './same-stream.ts'

/** How long a request waits for new messages. */
const REQUEST_MS = 5_000
const RETRY_MS = 250
/** A consumer that sends neither messages nor heartbeats for this many checks is replaced. */
const SILENT_CHECKS_MAX = 5
const CHECK_MS = 1_000
/** The server deletes a consumer that has not been used for this long. */
const UNUSED_MS = 10_000

export interface FollowerOptions {
  readonly client: JetStreamClient
  readonly manager: JetStreamManager
  readonly stream: string
  readonly subject: string | string[]
  /** Whether to leave out the bodies of messages. */
  readonly headersOnly?: boolean
  /** The first sequence number to read. By default, reading starts with the last message of each subject. */
  readonly from?: number | undefined
  readonly readAhead: ReadAhead
  /** Notified when creating the consumer fails or succeeds. */
  readonly health?: Health
}

export class Follower {
  /** The number of messages that the server still had to send after the last one. */
  pending = 0
  readonly #options: FollowerOptions
  #messages: ConsumerMessages | undefined
  #isStopped = false
  /** Set after message loss to reduce the read-ahead, in case too much in-flight data was the cause. */
  #isCareful = false
  #messagesMax = 1
  #stream: StreamIdentity | undefined
  /** The next sequence number to read. */
  #next: number
  /** True once caught up. From then on every message is read, not just the last one per subject. */
  #isLive: boolean

  constructor(options: FollowerOptions) {
    this.#options = options
    this.#next = options.from ?? 1
    this.#isLive = options.from !== undefined
  }

  /**
   * Yields messages until `stop`; `info.pending` is the number remaining. Yields undefined if a (re)start finds nothing
   * new. Throws `NATS_KV_BUCKET_REMADE` if the stream was recreated, and rethrows permanent server errors.
   */
  async *read(): AsyncGenerator<JsMsg | undefined> {
    while (!this.#isStopped) {
      const consumer = await this.#begin()
      if (consumer === undefined) return
      const { name, num_pending: pending } = await consumer.info(true)
      this.pending = pending
      if (pending === 0) {
        this.#isLive = true
        yield undefined
      }
      for await (const message of this.#arriving(consumer)) {
        // The NATS client has recreated the consumer, which may redeliver superseded messages.
        if (message.info.consumer !== name) break
        this.pending = message.info.pending
        if (this.pending === 0) this.#isLive = true
        const isNew = message.seq >= this.#next
        if (isNew) this.#next = message.seq + 1
        if (isNew || this.#isLive) yield isNew ? message : undefined
      }
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#messages?.close()
  }

  async *#arriving(consumer: Consumer): AsyncGenerator<JsMsg> {
    const messagesMax = this.#messagesMax
    const messages = await consumer.consume({
      max_messages: messagesMax,
      abort_on_missing_resource: true,
      ...requestOptions(REQUEST_MS),
    })
    this.#messages = messages
    void this.#watch(messages)
    try {
      if (!this.#isStopped) yield* messages
    } catch {
      // `read` continues with a new consumer. If the stream was deleted, creating the consumer will throw.
      this.#isCareful = true
    } finally {
      void messages.close()
    }
  }

  /** Creates a consumer, retrying on temporary errors. Returns undefined after `stop`. */
  async #begin(): Promise<Consumer | undefined> {
    const { client, manager, stream, subject, headersOnly = false, readAhead, health } = this.#options
    while (!this.#isStopped) {
      try {
        const info = await manager.streams.info(stream)
        this.#check(identityOf(info))
        this.#messagesMax = readAhead(this.#isCareful ? undefined : info.state)
        const options = { filter_subjects: subject, headers_only: headersOnly, inactive_threshold: UNUSED_MS }
        const consumer = await client.consumers.get(stream, { ...options, ...this.#start() })
        health?.succeeded(this)
        return consumer
      } catch (error) {
        if (isFinal(error)) throw this.#platformed(error)
        health?.failed(this, error)
        await delay(RETRY_MS)
      }
    }
    return undefined
  }

  /** Restarts reading when messages were lost, the client has lost its position, or the consumer is silent. */
  async #watch(messages: ConsumerMessages): Promise<void> {
    let [received, silentChecks] = [0, 0]
    // In a cluster, the consumer is on one server. The client would wait until that server returns.
    const timer = setInterval(() => {
      silentChecks = messages.getReceived() === received ? silentChecks + 1 : 0
      received = messages.getReceived()
      if (silentChecks === SILENT_CHECKS_MAX) void messages.close()
    }, CHECK_MS).unref()
    void messages.closed().then(() => clearInterval(timer))
    for await (const status of messages.status()) {
      const isIdle = status.type === 'heartbeat'
      if (isIdle) silentChecks = 0
      const isGap = isIdle && status.lastConsumerSequence > messages.getReceived()
      // If the consumer goes idle before catching up, the remaining messages were overwritten and will never be sent.
      const isOver = isIdle && !isGap && this.pending > 0
      if (isOver) this.#isLive = true
      if (isGap || status.type === 'reset') this.#isCareful = true
      if (isGap || isOver || status.type === 'reset') void messages.close()
    }
  }

  #start(): Partial<OrderedConsumerOptions> {
    if (!this.#isLive) return { deliver_policy: DeliverPolicy.LastPerSubject }
    return { deliver_policy: DeliverPolicy.StartSequence, opt_start_seq: this.#next }
  }

  #platformed(error: unknown): unknown {
    const isGone = error instanceof JetStreamApiError && error.code === JetStreamApiCodes.StreamNotFound
    if (!isGone || this.#stream === undefined) return error
    return new NatsKvError('NATS_KV_BUCKET_REMADE', `the stream ${this.#options.stream} was deleted`, { cause: error })
  }

  #check(now: StreamIdentity): void {
    const before = this.#stream
    this.#stream = now
    if (before !== undefined && !isSameStream({ ...before, last: this.#next - 1 }, now)) {
      throw new NatsKvError('NATS_KV_BUCKET_REMADE', `the stream ${this.#options.stream} was recreated`)
    }
  }
}
