/**
 * The agent's connection to the broker: subscribes after each connect, hides the agent's own messages, and acknowledges
 * the others once they are stored.
 */
import { randomBytes, randomInt } from 'node:crypto'
import { Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import type { Store } from '@joinery/sync'
import { backoffMs } from '@joinery/sync/backoff'
import { connect, type IClientOptions, type IPublishPacket, type MqttClient } from 'mqtt'
import { fail, MqttError } from './errors.ts'
import { mqttLimits } from './limits.ts'
import type { Report } from './report.ts'
import { matchTopic, packetOverhead, subscriptionOf } from './topics.ts'

export interface Message {
  readonly topic: string
  readonly payload: Buffer
  /** Whether the broker replayed it for a new subscription, so that its age is unknown. */
  readonly isRetained: boolean
  /** Whether it waited in the session while the agent was away. */
  readonly isQueued: boolean
  /** Whether the broker is known to keep it. Only MQTT 5 reports this for live messages. */
  readonly isKept: boolean
  /** Whether the broker sends it again unless it is acknowledged. */
  readonly needsAck: boolean
}

/** The broker queues messages for the agent while it is away. */
interface Session {
  readonly durationMs: number
  /** Records the subscriptions, which the broker keeps even if the rules change. */
  readonly store: Pick<Store, 'value' | 'setValue'>
}

/** `done` also covers a message that can never be published. `disconnected` means that it was unacknowledged then. */
export type Outcome = 'done' | 'failed' | 'disconnected'

interface Sent {
  readonly outcome: Outcome
  readonly error?: unknown
}

interface Subscription {
  readonly filters: readonly (readonly string[])[]
  /** The message is acknowledged when the result has resolved. */
  readonly receive: (message: Message) => Promise<void> | void
  /** Whether the broker queues messages while the agent is away. */
  readonly kind: 'persistent' | 'live'
}

const SUBSCRIPTION_ID_MAX = 268_435_455
/** The user property by which the agent recognizes its messages. AWS IoT ignores the option "no local". */
const SENDER = 'joinery-sender'
const SENDER_BYTES = 32
/** The highest value of MQTT 5. A broker drops the part of a burst that exceeds this window and its queue. */
const UNACKNOWLEDGED_MAX = 65_535
const PUBACK = 0x40
/** Keeps the library from acknowledging a message. It could wait for the store only by reading no further messages. */
const DEFERRED = new Error('acknowledged later')
const RECONNECT = { minMs: mqttLimits.retryMs, maxMs: mqttLimits.reconnectMsMax }

export class Broker {
  readonly client: MqttClient
  /** Why messages cannot be received, if so. */
  trouble: string | undefined = 'not connected to the broker'
  readonly #report: Report
  readonly #subscriptions: Subscription[] = []
  /** By topic, the payloads that the broker will send back. MQTT 3.1.1 has no "no local" option. */
  readonly #echoes = new Map<string, string[]>()
  readonly #sender = randomBytes(6).toString('base64url')
  /** Each lane publishes one message at a time. */
  readonly #lanes: Promise<unknown>[] = []
  #nextLane = 0
  /** Marks the live messages of this connection. Those that were queued have the identifier of an earlier one. */
  #subscriptionId = 0
  /** The number of connections in a row that have failed or ended early. */
  #failures = 0
  #connectedMs = Number.POSITIVE_INFINITY
  readonly #session: Session | undefined
  /** The last acknowledgement. MQTT requires them in the order of the messages. */
  #acknowledged: Promise<void> = Promise.resolve()
  #isClosing = false

  constructor(options: IClientOptions, report: Report, session: Session | undefined) {
    this.#report = report
    this.#session = session
    this.client = connect({
      ...options,
      ...(session && {
        properties: { sessionExpiryInterval: Math.ceil(session.durationMs / 1000), receiveMaximum: UNACKNOWLEDGED_MAX },
      }),
      manualConnect: true,
      clean: !session,
      resubscribe: false,
      queueQoSZero: false,
      keepalive: 20,
      reconnectPeriod: mqttLimits.retryMs,
      reconnectOnConnackError: true,
    })
    this.client.on('connect', () => void this.#connected())
    // This must run before the library schedules its next attempt.
    this.client.prependListener('close', () => this.#backOff())
    this.client.on('close', () => this.#closed())
    this.client.on('error', (error) => report.fail('brokerErrors', error))
    this.client.handleMessage = (packet, done) => {
      this.#handle(packet)
      done(packet.qos === 1 ? DEFERRED : undefined)
    }
  }

  /** Whether this connection has made its subscriptions, and received their retained messages. */
  get isSubscribed(): boolean {
    return this.#connectedMs < Number.POSITIVE_INFINITY
  }

  /** Must be called before `client.connect()`. */
  subscribe(filters: Subscription['filters'], receive: Subscription['receive'], kind: Subscription['kind']): void {
    this.#subscriptions.push({ filters, receive, kind })
  }

  /**
   * Resolves when the broker has acknowledged the message, or with the error.
   * @param isAlone whether to send nothing else meanwhile, so that a disconnect can be attributed to this message.
   */
  publish(topic: string, payload: string, { retain, isAlone }: { retain: boolean; isAlone: boolean }): Promise<Sent> {
    const count = Math.min(mqttLimits.publicationsMax, this.client.serverProperties?.receiveMaximum ?? Infinity)
    const lanes = isAlone ? Array.from({ length: count }, (_, lane) => lane) : [this.#nextLane++ % count]
    const sent = Promise.all(lanes.map((lane) => this.#lanes[lane])).then(() => this.#trySend(topic, payload, retain))
    for (const lane of lanes) this.#lanes[lane] = sent
    return sent
  }

  /** Disconnects, by force if the broker does not respond. */
  async close(): Promise<void> {
    const { client } = this
    this.#isClosing = true
    await Promise.race([this.#acknowledged, delay(mqttLimits.stopMsMax, undefined, { ref: false })])
    await Promise.race([client.endAsync(!client.connected), delay(mqttLimits.retryMs, undefined, { ref: false })])
    client.stream.destroy()
  }

  #handle({ topic, payload, qos, retain, properties, messageId = 0 }: IPublishPacket): void {
    const needsAck = qos === 1
    // The broker keeps it for the next process.
    if (needsAck && this.#isClosing) return
    const ids = [properties?.subscriptionIdentifier ?? []].flat()
    const [isRetained, isQueued] = [retain && ids.length === 0, !!this.#session && this.#wasQueued(ids)]
    const isOwn = !isRetained && properties?.userProperties?.[SENDER] === this.#sender
    const message = { topic, payload: payload as Buffer, isKept: retain, isRetained, isQueued, needsAck }
    const stored = isOwn ? undefined : this.#receive(message)
    if (!needsAck) return
    const { stream } = this.client
    this.#acknowledged = Promise.all([this.#acknowledged, stored]).then(() => {
      // Another connection gets the message again.
      if (stream.writable) stream.write(Buffer.of(PUBACK, 2, messageId >> 8, messageId & 0xff))
    })
  }

  /** Without identifiers, only the messages that arrive before the subscriptions are renewed are known to be old. */
  #wasQueued(ids: readonly number[]): boolean {
    return ids.length > 0 ? !ids.includes(this.#subscriptionId) : this.#connectedMs === Number.POSITIVE_INFINITY
  }

  async #trySend(topic: string, payload: string, retain: boolean): Promise<Sent> {
    if (!this.client.connected) return { outcome: 'failed', error: this.trouble }
    try {
      await this.#send(topic, payload, retain)
      return { outcome: 'done' }
    } catch (error) {
      if (error instanceof MqttError) return { outcome: 'done', error }
      return { outcome: this.client.connected ? 'failed' : 'disconnected', error }
    }
  }

  async #send(topic: string, payload: string, retain: boolean): Promise<void> {
    const { options, serverProperties = {} } = this.client
    const { maximumPacketSize = Infinity, maximumQoS, retainAvailable } = serverProperties
    const bytesMax = Math.min(mqttLimits.payloadBytesMax, maximumPacketSize - packetOverhead(topic))
    if (Buffer.byteLength(payload) > bytesMax) fail('MQTT_LIMIT', `the payload exceeds ${bytesMax} bytes`)
    if (retain && payload === '') fail('MQTT_VALUE', 'an empty payload would clear the retained message; use as=json')
    if (retain && retainAvailable === false) fail('MQTT_LIMIT', 'the broker does not support retained messages')
    const mayReturn = this.#subscriptionOf(topic) !== undefined
    if (mayReturn && options.protocolVersion !== 5)
      this.#echoes.set(topic, [...(this.#echoes.get(topic) ?? []).slice(-mqttLimits.windowMessagesMax), payload])
    const isMarked = mayReturn && Buffer.byteLength(payload) + packetOverhead(topic) + SENDER_BYTES <= maximumPacketSize
    const properties = isMarked ? { userProperties: { [SENDER]: this.#sender } } : {}
    await this.client.publishAsync(topic, payload, { qos: maximumQoS === 0 ? 0 : 1, retain, properties })
  }

  #subscriptionOf(topic: string) {
    const levels = topic.split('/')
    return this.#subscriptions.find(({ filters }) => filters.some((filter) => matchTopic(filter, levels)))
  }

  #receive(message: Message): Promise<void> | void {
    const echoes = message.isRetained ? undefined : this.#echoes.get(message.topic)
    const index = echoes?.indexOf(message.payload.toString()) ?? -1
    echoes?.splice(0, index + 1)
    if (echoes?.length === 0) this.#echoes.delete(message.topic)
    if (index < 0) return this.#subscriptionOf(message.topic)?.receive(message)
  }

  async #connected(): Promise<void> {
    const { client } = this
    if (client.stream instanceof Socket) client.stream.setNoDelay()
    this.#subscriptionId = randomInt(1, SUBSCRIPTION_ID_MAX)
    const topics = new Map(
      this.#subscriptions.flatMap(({ filters, kind }) => filters.map((filter) => [subscriptionOf(filter), kind])),
    )
    const results = await Promise.all(Array.from(topics, ([topic, kind]) => this.#trySubscribe(topic, kind)))
    await this.#endOtherSubscriptions([...topics.keys()]).catch((error) => this.#report.fail('brokerErrors', error))
    if (client.connected) await this.#roundTrip()
    if (!client.connected) return
    this.#connectedMs = performance.now()
    this.trouble = results.includes(false) ? 'the broker refused a subscription' : undefined
    this.#report.logger.info({ host: client.options.host, port: client.options.port }, 'connected to the broker')
  }

  /** The session would go on delivering the topics of former rules, and twice where they overlap with present ones. */
  async #endOtherSubscriptions(topics: readonly string[]): Promise<void> {
    const { client } = this
    const store = this.#session?.store
    if (!store || !client.connected) return
    const [name, text] = [`mqtt/subscriptions/${client.options.clientId}`, JSON.stringify(topics)]
    const before = (await store.value(name)) ?? '[]'
    if (before === text) return
    const others = (JSON.parse(before) as string[]).filter((topic) => !topics.includes(topic))
    if (others.length > 0) await client.unsubscribeAsync(others)
    await store.setValue(name, text)
  }

  async #trySubscribe(topic: string, kind: Subscription['kind']): Promise<boolean> {
    const { client } = this
    const rap =
      client.options.protocolVersion === 5 && client.serverProperties?.subscriptionIdentifiersAvailable !== false
    const qos = kind === 'persistent' ? 1 : 0
    const properties = { subscriptionIdentifier: this.#subscriptionId }
    try {
      // Both requests leave together, so that a lost connection does not leave the session at QoS 0.
      await Promise.all([
        client.subscribeAsync(topic, { qos: rap ? 0 : qos, nl: true, rap }),
        // "Retain as published" makes live messages look replayed, so mark them by subscribing again without a replay.
        rap && client.subscribeAsync(topic, { qos, nl: true, rap, rh: 2, properties }),
      ])
      return true
    } catch (error) {
      this.#report.fail('brokerErrors', error, { topic })
      return false
    }
  }

  /** Retained messages follow the acknowledgement of a subscription, but precede the answer to a later request. */
  #roundTrip(): Promise<void> {
    const { client } = this
    return new Promise((resolve) => {
      const end = (): void => {
        client.off('packetreceive', receive).off('close', end)
        resolve()
      }
      const receive = ({ cmd }: { cmd: string }): void => (cmd === 'pingresp' ? end() : undefined)
      client.on('packetreceive', receive).on('close', end)
      client.sendPing()
    })
  }

  /** Some brokers ban a client that connects too often. */
  #backOff(): void {
    if (performance.now() - this.#connectedMs >= mqttLimits.reconnectMsMax) this.#failures = 0
    this.#connectedMs = Number.POSITIVE_INFINITY
    this.client.options.reconnectPeriod = backoffMs(this.#failures++, RECONNECT)
  }

  #closed(): void {
    const hint = this.trouble ? '' : '; if this repeats, check that no other agent has the same --node-id'
    if (!this.client.disconnecting) this.#report.fail('brokerErrors', `closed${hint}`)
    this.trouble = 'not connected to the broker'
    this.#echoes.clear()
    // The library would resend these, although their fields may have changed by then.
    for (const id of Object.keys(this.client.outgoing)) this.client.removeOutgoingMessage(Number(id))
  }
}
