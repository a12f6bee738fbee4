/** Parses the untrusted requests of the delivery channel. */
import { decodeUtf8 } from '@joinery/core'
import { SessionRefusal } from '@joinery/sync'

export interface Request {
  readonly id: number
  readonly kind: unknown
  readonly ticket: Uint8Array
  readonly changes: readonly (readonly [change: Uint8Array, signature: Uint8Array])[]
}

const bytesOf = (text: unknown): Uint8Array => Buffer.from(String(text), 'base64')

/** Throws `SessionRefusal` (`malformed`). */
export function readRequest(payload: Uint8Array): Request {
  try {
    const { id, kind, ticket = '', changes = [] } = JSON.parse(decodeUtf8(payload))
    const signed = changes.map(([change, signature]: unknown[]) => [bytesOf(change), bytesOf(signature)])
    return { id: Number(id), kind, ticket: bytesOf(ticket), changes: signed }
  } catch (cause) {
    throw new SessionRefusal('malformed', 'invalid delivery request', { cause })
  }
}
