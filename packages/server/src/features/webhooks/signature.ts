/** Signs events according to Standard Webhooks 1.0. */
import { createHmac } from 'node:crypto'

const PREFIX = 'whsec_'

export function secretOf(bytes: Uint8Array): string {
  return PREFIX + Buffer.from(bytes).toString('base64')
}

export interface SignedMessage {
  readonly id: string
  readonly body: string
  readonly atMs: number
}

/** Returns a message's signature headers. The signed timestamp lets the receiver reject replay attacks. */
export function signedHeaders(secret: string, { id, body, atMs }: SignedMessage): Readonly<Record<string, string>> {
  const timestamp = String(Math.floor(atMs / 1000))
  const key = Buffer.from(secret.slice(PREFIX.length), 'base64')
  const signature = createHmac('sha256', key).update(`${id}.${timestamp}.${body}`).digest('base64')
  return { 'webhook-id': id, 'webhook-timestamp': timestamp, 'webhook-signature': `v1,${signature}` }
}
