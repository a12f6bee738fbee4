/**
 * The messages between a command and a Durable Object. A body is a sequence of messages. Each has two 32-bit lengths,
 * followed by its JSON and by the byte arrays that the JSON refers to.
 */
import type { DamagedRecord } from '@joinery/sync'

/** The media type of requests and responses. An incompatible change needs a new number. */
export const ADMIN_TYPE = 'application/vnd.joinery.admin.1'
/** The header that identifies one run of `joinery restore`. */
export const RESTORE_HEADER = 'joinery-restore'

export interface AdminCall {
  readonly name: string
  readonly args: readonly unknown[]
}

export interface AdminFailure {
  readonly name: string
  readonly message: string
  readonly code?: string | undefined
  readonly record?: DamagedRecord | undefined
}

export interface AdminOutcome {
  readonly result?: unknown
  readonly failure?: AdminFailure
  /** The records that a listing has skipped. */
  readonly damaged?: readonly DamagedRecord[]
}

const HEADER_BYTES = 8

export function encodeAdminMessage(message: unknown): Uint8Array {
  const arrays: Uint8Array[] = []
  let length = 0
  const detach = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value
    if (Array.isArray(value)) return value.map(detach)
    if (!(value instanceof Uint8Array))
      return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, detach(member)]))
    arrays.push(value)
    length += value.length
    return { $bytes: [length - value.length, length] }
  }
  const json = Buffer.from(JSON.stringify(detach(message)))
  const header = Buffer.alloc(HEADER_BYTES)
  header.writeUInt32BE(json.length, 0)
  header.writeUInt32BE(length, 4)
  return Buffer.concat([header, json, ...arrays])
}

/** Decodes a body without copying its byte arrays. Throws if it is malformed or ends within a message. */
export function decodeAdminMessages(body: ArrayBuffer): unknown[] {
  const view = new DataView(body)
  const messages: unknown[] = []
  for (let at = 0; at < body.byteLength;) {
    const json = Buffer.from(body, at + HEADER_BYTES, view.getUint32(at))
    const arrays = new Uint8Array(body, at + HEADER_BYTES + json.length, view.getUint32(at + 4))
    const attach = (_: string, value: { readonly $bytes?: [number, number] } | null) =>
      value?.$bytes ? arrays.subarray(...value.$bytes) : value
    messages.push(JSON.parse(json.toString(), attach))
    at += HEADER_BYTES + json.length + arrays.length
  }
  return messages
}
