/** The JSON that nodes publish over gossipsub: `{"node":"node1","address":"tcp://10.0.0.1:7420","news":true}`. */
import { addressBytesMax, nodeNameBytesMax } from '../nodes/limits.ts'

export interface Announcement {
  readonly node: string
  /** The node's advertised address; empty if it accepts no connections. */
  readonly address: string
  /** Whether the node has written something since its last announcement. */
  readonly news: boolean
}

export function encodeAnnouncement({ node, address, news }: Announcement): Uint8Array {
  return Buffer.from(JSON.stringify({ node, address, news }))
}

/** Decodes an announcement, or returns undefined if it is invalid. Any peer may publish, so input is untrusted. */
export function decodeAnnouncement(bytes: Uint8Array, bytesMax: number): Announcement | undefined {
  if (bytes.length > bytesMax) return undefined
  let parsed: unknown
  try {
    parsed = JSON.parse(Buffer.from(bytes).toString('utf8'))
  } catch {
    // Not JSON: probably another application publishing to the same topic.
    return undefined
  }
  const { node, address, news } = (parsed ?? {}) as Readonly<Record<string, unknown>>
  if (!isText(node, nodeNameBytesMax) || node === '') return undefined
  if (!isText(address, addressBytesMax) || typeof news !== 'boolean') return undefined
  return { node, address, news }
}

function isText(value: unknown, bytesMax: number): value is string {
  return typeof value === 'string' && Buffer.byteLength(value) <= bytesMax
}
