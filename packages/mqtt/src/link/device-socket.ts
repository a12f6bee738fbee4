/** The device's end of a link, in the shape of a WebSocket. */
import { randomBytes } from 'node:crypto'
import type { OpenWebSocket, WebSocketLike } from '@joinery/transport/websocket'
import type { MqttClient } from 'mqtt'
import { fail, MqttError } from '../errors.ts'
import { mqttLimits } from '../limits.ts'
import { topicLevel } from '../topics.ts'
import { Channel } from './channel.ts'
import {
  decodeMessage,
  kinds,
  type LinkMessage,
  linkTopic,
  PART_BYTES_MIN,
  partBytes,
  requireTls,
  sendMessage,
} from './wire.ts'

/** Options of `mqttSocket`. */
export interface MqttSocketOptions {
  /** The tenant of the agent. */
  readonly tenant: string
  /** The device's level in the two topics. Use its user name at the broker, so that an ACL can bind the two. */
  readonly device: string
  /** The maximum size of an MQTT packet. Default: 16,384, or less if an MQTT 5 broker announces a lower limit. */
  readonly packetBytesMax?: number
  /** Allows a remote broker without TLS. Anyone on the network can then read the device's key. */
  readonly insecure?: boolean
}

/**
 * Returns an `openSocket` option for `createClient` that syncs through an MQTT broker and `joinery mqtt --relay`.
 * Throws `MQTT_INSECURE`, `MQTT_TOPIC` or `MQTT_LIMIT`.
 * @param mqtt a client of the `mqtt` package. The application ends it after closing the Joinery client.
 */
export function mqttSocket(mqtt: MqttClient, options: MqttSocketOptions): OpenWebSocket {
  const { tenant, device, packetBytesMax, insecure } = options
  if (!insecure) requireTls(mqtt.options)
  const up = linkTopic(tenant, topicLevel(device), 'up')
  const down = linkTopic(tenant, device, 'down')
  const room = () => partBytes(mqtt, down, packetBytesMax)
  if (!(room() >= PART_BYTES_MIN)) fail('MQTT_LIMIT', 'the packet size leaves no room for data')
  return () => new DeviceSocket({ mqtt, up, down, room })
}

interface Route {
  readonly mqtt: MqttClient
  readonly up: string
  readonly down: string
  readonly room: () => number
}

type Listener = (event: { readonly data: unknown; readonly error: unknown }) => void

const [CONNECTING, OPEN, CLOSED] = [0, 1, 3]

class DeviceSocket implements WebSocketLike {
  binaryType = 'arraybuffer'
  readyState = CONNECTING
  readonly #route: Route
  readonly #link = randomBytes(8).readBigUInt64BE()
  readonly #listeners: [type: string, listener: Listener][] = []
  readonly #repeat = setInterval(() => this.#request(), mqttLimits.retryMs)
  readonly #timeout = setTimeout(() => this.#timedOut(), mqttLimits.linkTimeoutMs)
  #session = 0
  #channel: Channel | undefined

  constructor(route: Route) {
    this.#route = route
    route.mqtt.on('message', this.#receive).on('connect', this.#request).on('close', this.#disconnected)
    this.#request()
  }

  get bufferedAmount(): number {
    return this.#channel?.queuedBytes ?? 0
  }

  addEventListener(type: string, listener: Listener): void {
    this.#listeners.push([type, listener])
  }

  send(frame: Uint8Array): void {
    this.#channel?.send(frame)
  }

  close(): void {
    this.#channel?.end()
    this.#ended()
  }

  readonly #request = (): void => {
    const { mqtt, up, down, room } = this.#route
    if (!mqtt.connected) return
    mqtt.subscribe(down, (error) => {
      if (this.readyState !== CONNECTING) return
      if (error) this.#ended(error)
      else sendMessage(mqtt, up, { kind: kinds.open, link: this.#link, session: 0, number: room() })
    })
  }

  readonly #receive = (topic: string, payload: Uint8Array): void => {
    const message = topic === this.#route.down ? decodeMessage(payload) : undefined
    if (message?.link !== this.#link) return
    if (message.session === this.#session) this.#channel?.receive(message)
    else if (!this.#channel && message.kind === kinds.accept && message.number >= PART_BYTES_MIN) this.#open(message)
  }

  readonly #disconnected = (): void => this.#channel?.end('the connection to the broker was closed')

  #timedOut(): void {
    const reason = this.#route.mqtt.connected ? 'no agent accepted the link' : 'not connected to the broker'
    this.#ended(new MqttError('MQTT_LINK', reason))
  }

  #open({ link, session, number }: LinkMessage): void {
    this.#enter(OPEN)
    this.#session = session
    this.#channel = new Channel({
      partBytes: number,
      send: (body) => sendMessage(this.#route.mqtt, this.#route.up, { ...body, link, session }),
      onFrame: (frame) => this.#emit('message', frame.buffer),
      onEnd: (error) => this.#ended(error),
    })
    this.#emit('open')
  }

  #ended(error?: Error): void {
    if (this.readyState === CLOSED) return
    this.#enter(CLOSED)
    this.#route.mqtt.off('message', this.#receive).off('connect', this.#request).off('close', this.#disconnected)
    // Like a WebSocket, never call listeners from inside `close`.
    queueMicrotask(() => {
      if (error) this.#emit('error', undefined, error)
      this.#emit('close')
    })
  }

  #enter(state: number): void {
    this.readyState = state
    clearInterval(this.#repeat)
    clearTimeout(this.#timeout)
  }

  #emit(type: string, data?: unknown, error?: Error): void {
    for (const [wanted, listener] of this.#listeners) if (wanted === type) listener({ data, error })
  }
}
