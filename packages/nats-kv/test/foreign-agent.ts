/**
 * A small independent implementation of the public protocol: operations as JSON on one subject, stamps next to the
 * bucket, a durable consumer, and periodic publication of the whole state. It uses no headers and ignores the messages
 * of other agents.
 */
import {
  AckPolicy,
  type ConsumerMessages,
  type JetStreamClient,
  type JetStreamManager,
  type JsMsg,
  jetstream,
  jetstreamManager,
} from '@nats-io/jetstream'
import { type KV, type KvEntry, Kvm, type KvWatchEntry } from '@nats-io/kv'
import { connect, headers, type NatsConnection, type QueuedIterator } from '@nats-io/transport-node'
import { until } from '../../../scripts/vitest/until.ts'

interface Stamp {
  readonly ts: number
  readonly node_id: string
}

interface Meta extends Stamp {
  readonly deleted: boolean
}

interface Operation extends Stamp {
  readonly op: 'put' | 'delete'
  readonly bucket: string
  readonly key: string
  readonly value?: string
}

const STREAM = 'REPKVOPS'
const SUBJECT = 'rep.kv.ops'
const RECONCILE_MS = 4_000

export class ForeignAgent {
  readonly #node: string
  readonly #connection: NatsConnection
  readonly #client: JetStreamClient
  readonly #bucket: KV
  readonly #metas: KV
  readonly #clocks: KV
  /** The revisions of its own writes. */
  readonly #own = new Set<number>()
  #clock = 0
  /** The latest known revision. */
  #seen = 0
  /** The last revision from before the start. Only such entries may have been stamped by an earlier agent. */
  #inherited = 0
  /** Processes everything in order; speed does not matter here. */
  #work: Promise<unknown> = Promise.resolve()
  #watch: QueuedIterator<KvWatchEntry> | undefined
  #messages: ConsumerMessages | undefined
  #timer: ReturnType<typeof setInterval> | undefined

  private constructor(node: string, connection: NatsConnection, buckets: readonly KV[]) {
    this.#node = node
    this.#connection = connection
    this.#client = jetstream(connection)
    ;[this.#bucket, this.#metas, this.#clocks] = buckets as [KV, KV, KV]
  }

  static async start(name: string, url: string): Promise<ForeignAgent> {
    const connection = await connect({ servers: url, maxReconnectAttempts: -1, reconnectTimeWait: 100 })
    const kvm = new Kvm(connection)
    const buckets = [await kvm.create('config'), await kvm.create('config_meta'), await kvm.create('config_clock')]
    const agent = new ForeignAgent(`site-${name}`, connection, buckets)
    await agent.#start(await jetstreamManager(connection))
    return agent
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer)
    await this.#messages?.close()
    await this.#work
    // After a restart, its own writes must not look like those of users.
    await until(() => this.#own.size === 0)
    this.#watch?.stop()
    await this.#work
    await this.#connection.close()
  }

  async #start(manager: JetStreamManager): Promise<void> {
    const durable = `syncd-${this.#node}`
    await manager.streams.info(STREAM).catch(() => manager.streams.add({ name: STREAM, subjects: [SUBJECT] }))
    await manager.consumers.info(STREAM, durable).catch(() =>
      manager.consumers.add(STREAM, {
        durable_name: durable,
        ack_policy: AckPolicy.Explicit,
        filter_subject: SUBJECT,
      }),
    )
    this.#clock = Number((await this.#clocks.get('clock'))?.string() ?? 0)
    this.#inherited = (await this.#bucket.status()).streamInfo.state.last_seq
    this.#watch = await this.#bucket.watch()
    void this.#each(this.#watch, (entry) => this.#entry(entry))
    this.#messages = await (await this.#client.consumers.get(STREAM, durable)).consume()
    void this.#each(this.#messages, (message) => this.#message(message))
    this.#timer = setInterval(() => this.#do(() => this.#reconcile()), RECONCILE_MS)
  }

  async #each<Item>(items: AsyncIterable<Item>, take: (item: Item) => Promise<void>): Promise<void> {
    for await (const item of items) this.#do(() => take(item))
  }

  /** The periodic publication repairs a failed message, but not a failed stamp. */
  #do(work: () => Promise<void>): void {
    this.#work = this.#work.then(work).catch((error) => console.warn(`${this.#node}: ${error}`))
  }

  /** Handles a write of a user. */
  async #entry({ key, operation, revision, value, created }: KvWatchEntry): Promise<void> {
    const content = operation === 'PUT' ? value : undefined
    const meta = revision <= this.#inherited ? await this.#metas.get(key) : null
    const isStamped = meta !== null && meta.created >= created && meta.json<Meta>().deleted === (content === undefined)
    if (!this.#own.has(revision) && !isStamped) await this.#stamp(key, content)
    this.#seen = revision
    // The watch skips a write that has already been replaced.
    for (const own of this.#own) if (own <= revision) this.#own.delete(own)
  }

  async #stamp(key: string, value: Uint8Array | undefined): Promise<void> {
    this.#clock += 1
    await this.#clocks.put('clock', `${this.#clock}`)
    const stamp = { ts: this.#clock, node_id: this.#node }
    await this.#publish(key, value, stamp)
    await this.#know(key, { ...stamp, deleted: value === undefined })
  }

  async #message(message: JsMsg): Promise<void> {
    const { op, bucket, key, value = '', ts, node_id } = message.json<Operation>()
    const last = await this.#bucket.get(key)
    const isHeard = last === null || this.#own.has(last.revision) || last.revision <= this.#seen
    // A user has written in the meantime: that write is handled first.
    if (!isHeard) return message.nak(50)
    if (bucket === 'config' && isLater({ ts, node_id }, await this.#meta(key))) {
      this.#clock = Math.max(this.#clock, ts)
      await this.#clocks.put('clock', `${this.#clock}`)
      await this.#write(key, op === 'put' ? value : undefined, last)
      await this.#know(key, { ts, node_id, deleted: op === 'delete' })
    }
    message.ack()
  }

  /** Writes only if the entry has not changed. */
  async #write(key: string, value: string | undefined, last: KvEntry | null): Promise<void> {
    if (value === undefined && last === null) return
    const header = headers()
    if (value === undefined) header.set('KV-Operation', 'DEL')
    const { seq } = await this.#client.publish(`$KV.config.${key}`, value, {
      headers: header,
      expect: { lastSubjectSequence: last?.revision ?? 0 },
    })
    this.#own.add(seq)
  }

  async #reconcile(): Promise<void> {
    const metas: [string, Meta][] = []
    for await (const key of await this.#metas.keys()) metas.push([key, (await this.#meta(key)) as Meta])
    for (const [key, { ts, node_id, deleted }] of metas) {
      const entry = await this.#bucket.get(key)
      if (entry !== null && entry.revision > this.#seen) continue
      await this.#publish(key, deleted ? undefined : entry?.value, { ts, node_id })
    }
  }

  async #publish(key: string, value: Uint8Array | undefined, stamp: Stamp): Promise<void> {
    const op = value === undefined ? { op: 'delete' } : { op: 'put', value: new TextDecoder().decode(value) }
    await this.#client.publish(SUBJECT, JSON.stringify({ ...op, bucket: 'config', key, ...stamp }))
  }

  async #meta(key: string): Promise<Meta | undefined> {
    return (await this.#metas.get(key))?.json()
  }

  async #know(key: string, meta: Meta): Promise<void> {
    await this.#metas.put(key, JSON.stringify(meta))
  }
}

function isLater(stamp: Stamp, known: Stamp | undefined): boolean {
  if (known === undefined || stamp.ts !== known.ts) return stamp.ts > (known?.ts ?? -1)
  return stamp.node_id > known.node_id
}
