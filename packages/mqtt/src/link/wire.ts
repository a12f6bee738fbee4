/** The topics and messages of `docs/protocol/mqtt.md`. */
import type { MqttClient } from 'mqtt'
import { fail } from '../errors.ts'
import { mqttLimits } from '../limits.ts'
import { packetOverhead, topicLevel } from '../topics.ts'

export const kinds = { open: 1, accept: 2, part: 3, last: 4, ack: 5, close: 6 } as const
export const PART_BYTES_MIN = 16
const HEADER_BYTES = 17

export interface LinkMessage {
  readonly kind: number
  /** Chosen by the device for each connection. */
  readonly link: bigint
  /** Chosen by the agent that accepts the link. */
  readonly session: number
  readonly number: number
  readonly data?: Uint8Array
}

export function encodeMessage({ kind, link, session, number, data }: LinkMessage): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES + (data?.length ?? 0))
  const view = new DataView(bytes.buffer)
  view.setUint8(0, kind)
  view.setBigUint64(1, link)
  view.setUint32(9, session)
  view.setUint32(13, number)
  if (data) bytes.set(data, HEADER_BYTES)
  return bytes
}

/** Returns undefined if the header is incomplete. */
export function decodeMessage(bytes: Uint8Array): Required<LinkMessage> | undefined {
  if (bytes.length < HEADER_BYTES) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset)
  return {
    kind: view.getUint8(0),
    link: view.getBigUint64(1),
    session: view.getUint32(9),
    number: view.getUint32(13),
    data: bytes.subarray(HEADER_BYTES),
  }
}

export function linkTopic(tenant: string, device: string, direction: 'up' | 'down'): string {
  return `joinery/1/${topicLevel(tenant)}/${device}/${direction}`
}

/** Sends at QoS 0. The link detects a lost message by its missing acknowledgement. */
export function sendMessage(mqtt: MqttClient, topic: string, message: LinkMessage): void {
  if (mqtt.connected && !mqtt.disconnecting) mqtt.publish(topic, Buffer.from(encodeMessage(message).buffer))
}

/** Returns how much data fits into one packet. */
export function partBytes(mqtt: MqttClient, topic: string, packetBytes: number = mqttLimits.packetBytesMax): number {
  const announced = [mqtt.serverProperties, mqtt.options.properties].map((side) => side?.maximumPacketSize ?? Infinity)
  return Math.min(packetBytes, ...announced) - packetOverhead(topic) - HEADER_BYTES
}

/** Throws `MQTT_INSECURE` if the connection leaves this machine unencrypted. */
export function requireTls({ protocol = 'mqtt', hostname, host, unixSocket }: MqttClient['options']): void {
  const isLocal = unixSocket || /^(localhost|127(\.\d+){3}|\[?::1\]?)$/.test(hostname ?? host ?? 'localhost')
  if (!isLocal && !['mqtts', 'wss', 'ssl', 'tls'].includes(protocol))
    fail('MQTT_INSECURE', 'links carry credentials, but the broker connection does not use TLS')
}
