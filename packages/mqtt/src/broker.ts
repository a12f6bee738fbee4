/** The agent's connection to the broker: subscribes after each connect, and hides the agent's own messages. */
import { Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { connect, type IClientOptions, type MqttClient } from 'mqtt'
import { fail } from './errors.ts'
import { mqttLimits } from './limits.ts'
import type { Report } from './report.ts'
import { matchTopic, packetOverhead } from './topics.ts'

export interface Message {
  readonly topic: string
  readonly payload: Buffer
  /** Whether the broker replayed it for a new subscription, so that its age is unknown. */
  readonly isRetained: boolean
  /** Whether the broker is known to keep it. Only MQTT 5 reports this for live messages. */
  readonly isKept: boolean
}

export class Broker {
  readonly client: MqttClient
  /** Why messages cannot be received, if so. */
  trouble: string | undefined = 'not connected to the broker'
  readonly #report: Report
  readonly #subscriptions: { filters: (readonly string[])[]; receive: (message: Message) => void }[] = []
  /** By topic, the payloads that the broker will send back. MQTT 3.1.1 has no "no local" option. */
  readonly #echoes = new Map<string, string[]>()
  /** Each lane publishes one message at a time. */
  readonly #lanes: Promise<unknown>[] = []
  #nextLane = 0

  constructor(options: IClientOptions, report: Report) {
    this.#report = report
    this.client = connect({
      ...options,
      manualConnect: true,
      clean: true,
      resubscribe: false,
      queueQoSZero: false,
      keepalive: 20,
      reconnectPeriod: mqttLimits.retryMs,
      reconnectOnConnackError: true,
    })
    this.client.on('connect', () => void this.#connected())
    this.client.on('close', () => this.#closed())
    this.client.on('error', (error) => report.fail('brokerErrors', error))
    this.client.on('message', (topic, payload, { retain, properties }) =>
      this.#receive({ topic, payload, isKept: retain, isRetained: retain && !properties?.subscriptionIdentifier }),
    )
  }

  /** Must be called before `client.connect()`. */
  subscribe(filters: (readonly string[])[], receive: (message: Message) => void): void {
    this.#subscriptions.push({ filters, receive })
  }

  /** Resolves when the broker acknowledges the message. Rejects if the connection ends first. */
  publish(topic: string, payload: string, retain: boolean): Promise<void> {
    const lanes = Math.min(mqttLimits.publicationsMax, this.client.serverProperties?.receiveMaximum ?? Infinity)
    const lane = this.#nextLane++ % lanes
    const send = () => this.#send(topic, payload, retain)
    const sent = (this.#lanes[lane] ?? Promise.resolve()).then(send, send)
    this.#lanes[lane] = sent
    return sent
  }

  /** Disconnects, by force if the broker does not respond. */
  async close(): Promise<void> {
    const { client } = this
    await Promise.race([client.endAsync(!client.connected), delay(mqttLimits.retryMs, undefined, { ref: false })])
    client.stream.destroy()
  }

  async #send(topic: string, payload: string, retain: boolean): Promise<void> {
    const { connected, options, serverProperties = {} } = this.client
    const { maximumPacketSize = Infinity, maximumQoS, retainAvailable } = serverProperties
    if (!connected) throw new Error(this.trouble)
    const bytesMax = Math.min(mqttLimits.payloadBytesMax, maximumPacketSize - packetOverhead(topic))
    if (Buffer.byteLength(payload) > bytesMax) fail('MQTT_LIMIT', `the payload exceeds ${bytesMax} bytes`)
    if (retain && payload === '') fail('MQTT_VALUE', 'an empty payload would clear the retained message; use as=json')
    if (retain && retainAvailable === false) fail('MQTT_LIMIT', 'the broker does not support retained messages')
    if (options.protocolVersion !== 5 && this.#subscriptionOf(topic))
      this.#echoes.set(topic, [...(this.#echoes.get(topic) ?? []).slice(-mqttLimits.windowMessagesMax), payload])
    await this.client.publishAsync(topic, payload, { qos: maximumQoS === 0 ? 0 : 1, retain })
  }

  #subscriptionOf(topic: string) {
    const levels = topic.split('/')
    return this.#subscriptions.find(({ filters }) => filters.some((filter) => matchTopic(filter, levels)))
  }

  #receive(message: Message): void {
    const echoes = message.isRetained ? undefined : this.#echoes.get(message.topic)
    const index = echoes?.indexOf(message.payload.toString()) ?? -1
    echoes?.splice(0, index + 1)
    if (echoes?.length === 0) this.#echoes.delete(message.topic)
    if (index < 0) this.#subscriptionOf(message.topic)?.receive(message)
  }

  async #connected(): Promise<void> {
    const { client } = this
    if (client.stream instanceof Socket) client.stream.setNoDelay()
    const topics = new Set(this.#subscriptions.flatMap(({ filters }) => filters.map((filter) => filter.join('/'))))
    const results = await Promise.all(Array.from(topics, (topic) => this.#trySubscribe(topic)))
    if (!client.connected) return
    this.trouble = results.includes(false) ? 'the broker refused a subscription' : undefined
    this.#report.logger.info({ host: client.options.host, port: client.options.port }, 'connected to the broker')
  }

  async #trySubscribe(topic: string): Promise<boolean> {
    const { client } = this
    const rap =
      client.options.protocolVersion === 5 && client.serverProperties?.subscriptionIdentifiersAvailable !== false
    // QoS 1 adds nothing to a clean session, and brokers drop what exceeds their queue for it.
    const options = { qos: 0, nl: true, rap } as const
    try {
      await client.subscribeAsync(topic, options)
      // "Retain as published" makes live messages look replayed, so mark them by subscribing again without a replay.
      if (rap) await client.subscribeAsync(topic, { ...options, rh: 2, properties: { subscriptionIdentifier: 1 } })
      return true
    } catch (error) {
      this.#report.fail('brokerErrors', error, { topic })
      return false
    }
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
