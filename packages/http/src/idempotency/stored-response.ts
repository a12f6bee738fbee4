/** The response in a receipt. It is encrypted, because it may contain an invitation's token or an API key. */
import type { Receipt } from '@joinery/sync'

/** The scope of these receipts in a store. */
export const REQUEST_SCOPE = 'request'

/** The JSON in a receipt's `answer`: a request that has begun, or one that has succeeded. */
export type Progress = { readonly begunAtMs: number } | StoredResponse

interface StoredResponse {
  readonly status: number
  /** The nonce and the encrypted headers and body, in base64. Absent after an erasure. */
  readonly sealed?: string
}

export interface JsonResponse {
  readonly status: number
  readonly body: object
  readonly headers?: Readonly<Record<string, string>> | undefined
}

export interface Sealing {
  /** 32 bytes that only the sender of the request can derive. */
  readonly key: Uint8Array<ArrayBuffer>
  /** Members of the body that must not be stored. */
  readonly omitted: readonly string[]
  readonly bytesMax: number
}

const NONCE_BYTES = 12

const cipherKey = (key: Sealing['key']) => crypto.subtle.importKey('raw', key, 'AES-GCM', false, ['encrypt', 'decrypt'])

export async function sealResponse({ status, body, headers }: JsonResponse, sealing: Sealing): Promise<StoredResponse> {
  const iv = crypto.getRandomValues(new Uint8Array(NONCE_BYTES))
  const plain = Buffer.from(JSON.stringify({ headers, body: bounded(body, sealing) }))
  const encrypted = await crypto.subtle.encrypt({ name: 'AES-GCM', iv }, await cipherKey(sealing.key), plain)
  return { status, sealed: Buffer.concat([iv, new Uint8Array(encrypted)]).toString('base64') }
}

export async function openResponse({ status, sealed }: StoredResponse, key: Sealing['key']): Promise<JsonResponse> {
  if (sealed === undefined) return { status, body: { incomplete: true } }
  const bytes = Buffer.from(sealed, 'base64')
  const algorithm = { name: 'AES-GCM', iv: bytes.subarray(0, NONCE_BYTES) }
  const plain = await crypto.subtle.decrypt(algorithm, await cipherKey(key), bytes.subarray(NONCE_BYTES))
  return { status, ...JSON.parse(Buffer.from(plain).toString()) }
}

/** Returns the members of a body that fit, and marks it if any is left out. */
function bounded(body: object, { omitted, bytesMax }: Sealing): object {
  const members = Object.entries(body)
  let room = bytesMax
  const kept = members.filter((member) => {
    const bytes = Buffer.byteLength(JSON.stringify(member))
    if (bytes > room || omitted.includes(member[0])) return false
    room -= bytes
    return true
  })
  return kept.length === members.length ? body : { ...Object.fromEntries(kept), incomplete: true }
}

/** Returns a receipt that still prevents a repetition but holds no content, or undefined if there is none to remove. */
export function withoutResponse(receipt: Receipt): Receipt | undefined {
  const progress = JSON.parse(receipt.answer) as Progress
  if (!('sealed' in progress)) return undefined
  return { ...receipt, answer: JSON.stringify({ status: progress.status } satisfies Progress) }
}
