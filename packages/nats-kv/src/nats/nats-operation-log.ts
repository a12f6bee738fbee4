/** Publishes this site's writes to the local operation stream, from which other sites fetch them. */
import { setTimeout as delay } from 'node:timers/promises'
import { createInbox } from '@nats-io/transport-node'
import type { Operation, OperationLog } from '../merge/ports.ts'
import { Batcher } from './batcher.ts'
import { EncodedHeaders } from './encoded-headers.ts'
import { listen } from './listen.ts'
import {
  BATCH_OPERATIONS_MAX,
  encodeBatch,
  encodeBatchItem,
  encodeOperation,
  isReplicable,
  type OperationMessage,
} from './operation-codec.ts'
import type { Site } from './site.ts'

/** Keys are truncated to this many characters in log lines. */
const KEY_SHOWN = 100
/** How long to wait for acknowledgements from other sites. */
const ACK_MS = 1_000

interface BatchItem {
  readonly operation: Operation
  readonly revision: number
  readonly text: string
}

export class NatsOperationLog implements OperationLog {
  readonly #site: Site
  readonly #subject: string
  /** The number of writes that were not published because the value is too large or the key is unsupported. */
  notPublished = 0
  #published = 0
  /** Whether a site runs a third-party program instead of an agent. Assumed until discovery shows otherwise. */
  hasForeignSites = true
  /** Whether this agent and those of all other sites have asked for batches. */
  areBatchesAgreed = false
  readonly #batcher: Batcher<BatchItem>
  readonly #batchBytesMax: number

  constructor(site: Site, subject: string) {
    this.#site = site
    this.#subject = subject
    this.#batchBytesMax = Math.min(site.limits.batchBytesMax, this.#bytesMax())
    this.#batcher = new Batcher({
      itemsMax: BATCH_OPERATIONS_MAX,
      bytesMax: this.#batchBytesMax,
      send: (items) => this.#publishBatch(items),
    })
  }

  get isBatching(): boolean {
    return this.areBatchesAgreed && !this.hasForeignSites
  }

  /**
   * Resolves once the operation is stored locally. A retry may store it twice, which is harmless. Message ids are not
   * used for deduplication, because servers that source this stream stall on an id they have already seen.
   */
  publish(operation: Operation, revision: number): Promise<void> {
    const { bucket, limits } = this.#site
    const { key, value } = operation
    if (this.isBatching && (value?.length ?? 0) < this.#batchBytesMax && isReplicable(key, limits)) {
      const text = encodeBatchItem(operation, bucket, revision)
      const bytes = Buffer.byteLength(text) + ','.length
      if (bytes <= this.#batchBytesMax) return this.#batcher.add({ operation, revision, text }, bytes)
    }
    return this.#publishSingle(operation, revision)
  }

  async #publishBatch(items: readonly BatchItem[]): Promise<void> {
    if (items.length > 1 && this.isBatching) await this.#send(encodeBatch(items.map(({ text }) => text)))
    else await Promise.all(items.map(({ operation, revision }) => this.#publishSingle(operation, revision)))
  }

  async #publishSingle(operation: Operation, revision: number): Promise<void> {
    const message = this.#encode(operation, revision)
    if (message !== undefined) return await this.#send(message)
    const { key, value } = operation
    this.notPublished += 1
    this.#site.logger.error(
      { key: key.slice(0, KEY_SHOWN), bytes: value?.length, bytesMax: this.#bytesMax() },
      'a write was not replicated: the value is too large, or the key is unsupported',
    )
  }

  /** Publishes an operation and counts the acknowledging streams per domain ('' for no domain). */
  async countReceivers(operation: Operation, revision: number): Promise<ReadonlyMap<string, number>> {
    const { connection } = this.#site
    const answers = new Map<string, number>()
    const message = this.#encode(operation, revision)
    if (message === undefined) return answers
    const inbox = createInbox()
    const subscription = listen(connection, inbox, (answer) => {
      const { domain = '', error } = answer.headers?.code ? { error: answer.headers.code } : answer.json<Answer>()
      if (error === undefined) answers.set(domain, (answers.get(domain) ?? 0) + 1)
    })
    connection.publish(this.#subject, message.payload, {
      headers: new EncodedHeaders(message.headers),
      reply: inbox,
    })
    await delay(ACK_MS)
    subscription.unsubscribe()
    return answers
  }

  /** The number of messages published, and the number acknowledged by each domain. */
  get counts(): { readonly published: number; readonly acknowledged: ReadonlyMap<string, number> } {
    return { published: this.#published, acknowledged: this.#site.publisher.acknowledged }
  }

  /** Encodes an operation as a message. Returns undefined if the operation cannot be published. */
  #encode(operation: Operation, revision: number): OperationMessage | undefined {
    const { bucket, limits } = this.#site
    const bytesMax = this.#bytesMax()
    const { key, value } = operation
    const message = encodeOperation(operation, { bucket, revision, bytesMax })
    const isTooLarge = (value?.length ?? 0) > bytesMax || sizeOf(message) > bytesMax + limits.envelopeBytes
    return !isTooLarge && isReplicable(key, limits) ? message : undefined
  }

  /** The size of the largest value that fits into a message. */
  #bytesMax(): number {
    const { connection, limits } = this.#site
    return (connection.info?.max_payload ?? 0) - limits.envelopeBytes
  }

  async #send(message: OperationMessage): Promise<void> {
    const { publisher, retry } = this.#site
    const out = {
      subject: this.#subject,
      payload: message.payload,
      headers: new EncodedHeaders(message.headers),
      isCounted: true,
    }
    await retry('publish an operation', () => {
      this.#published += 1
      return publisher.publish(out)
    })
  }
}

interface Answer {
  readonly domain?: string
  readonly error?: unknown
}

/** The size of a message with its headers, as sent. */
function sizeOf({ payload, headers: named }: OperationMessage): number {
  const lines = Object.entries(named).map(([name, value]) => name.length + value.length + ': \r\n'.length)
  return lines.reduce((sum, bytes) => sum + bytes, payload.length + 'NATS/1.0\r\n\r\n'.length)
}
