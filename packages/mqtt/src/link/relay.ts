/** The agent's end of all links. Each gets its own WebSocket, so the server authenticates the device itself. */
import { randomInt } from 'node:crypto'
import { WebSocket } from '@joinery/transport/ws'
import type { Broker, Message } from '../broker.ts'
import { mqttLimits } from '../limits.ts'
import type { Report } from '../report.ts'
import { Channel } from './channel.ts'
import { decodeMessage, kinds, type LinkMessage, linkTopic, PART_BYTES_MIN, partBytes, sendMessage } from './wire.ts'

export class Relay {
  readonly links: Map<string, { readonly session: number; readonly channel: Channel }> = new Map()
  readonly #broker: Broker
  readonly #report: Report
  readonly #url: string

  constructor(broker: Broker, report: Report, server: string, tenant: string) {
    this.#broker = broker
    this.#report = report
    this.#url = `${server.replace(/\/+$/, '').replace(/^http/, 'ws')}/v1/sync`
    broker.subscribe([linkTopic(tenant, '+', 'up').split('/')], (message) => this.#receive(message), 'live')
    broker.client.on('close', () => this.endLinks())
  }

  endLinks(): void {
    for (const { channel } of this.links.values()) channel.end()
  }

  #receive({ topic, payload, isRetained }: Message): void {
    const message = isRetained ? undefined : decodeMessage(payload)
    if (message === undefined) {
      this.#report.fail('linkErrors', 'the message is retained or malformed', { topic })
      return
    }
    const key = `${topic}/${message.link}`
    const link = this.links.get(key)
    if (link?.session === message.session) link.channel.receive(message)
    else if (link === undefined && message.kind === kinds.open) this.#open(key, topic, message)
  }

  #open(key: string, topic: string, { link, number }: LinkMessage): void {
    const { client } = this.#broker
    const down = topic.replace(/up$/, 'down')
    const size = Math.min(number, partBytes(client, down))
    if (size < PART_BYTES_MIN || this.links.size >= mqttLimits.linksMax) {
      this.#report.fail('linkErrors', size < PART_BYTES_MIN ? 'the packets are too small' : 'too many links', { topic })
      return
    }
    const session = randomInt(1, 2 ** 32)
    const socket = new WebSocket(this.#url, { perMessageDeflate: false, handshakeTimeout: mqttLimits.linkTimeoutMs })
    const channel: Channel = new Channel({
      partBytes: size,
      send: (body) => sendMessage(client, down, { ...body, link, session }),
      onFrame: (frame) => {
        if (socket.bufferedAmount > mqttLimits.linkBytesMax) channel.end('the server is not reading')
        else if (socket.readyState === socket.OPEN) socket.send(frame)
      },
      onDrain: () => socket.resume(),
      onEnd: (error) => {
        if (error) this.#report.fail('linkErrors', error, { topic })
        this.links.delete(key)
        socket.terminate()
      },
    })
    this.links.set(key, { session, channel })
    socket.on('open', () => sendMessage(client, down, { kind: kinds.accept, link, session, number: size }))
    socket.on('message', (frame: Buffer) => {
      channel.send(frame)
      if (channel.queuedBytes > 0) socket.pause()
    })
    socket.on('error', ({ message }) => channel.end(`cannot reach the sync server: ${message}`))
    socket.on('close', () => channel.close())
  }
}
