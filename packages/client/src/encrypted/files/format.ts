/**
 * Encrypts the content of a file, as specified in `docs/protocol/encrypted-files.md`. It uses AES-GCM, which Web Crypto
 * computes natively, on chunks that are small enough not to block the page.
 */
import { ClientError } from '@joinery/http-client/common'
import { label } from '../crypto/symmetric.ts'
import { fail } from '../errors.ts'

const CHUNK_BYTES = 1_048_576
const TAG_BYTES = 16
const NONCE_BYTES = 12

interface FileSecret {
  readonly document: string
  /** Must encrypt only one file, because nonces are counters. */
  readonly key: Uint8Array
  /** The size of the plain content. */
  readonly size: number
}

const chunkCount = (size: number): number => Math.max(1, Math.ceil(size / CHUNK_BYTES))

export const encryptedSize = (size: number): number => size + TAG_BYTES * chunkCount(size)

export async function encryptFile(secret: FileSecret, content: Blob): Promise<ArrayBuffer> {
  const bytes = new Uint8Array(encryptedSize(secret.size))
  let at = 0
  for await (const chunk of transform('encrypt', secret, content)) {
    bytes.set(new Uint8Array(chunk), at)
    at += chunk.byteLength
  }
  return bytes.buffer
}

/** Rejects with `CLIENT_BAD_ANSWER` if the content is not authentic. */
export async function decryptFile(secret: FileSecret, content: Blob): Promise<Blob> {
  const chunks: Blob[] = []
  try {
    for await (const chunk of transform('decrypt', secret, content)) chunks.push(new Blob([chunk]))
  } catch (cause) {
    if ((cause as Error).name !== 'OperationError') throw cause
    throw new ClientError('CLIENT_BAD_ANSWER', 'the file was altered, or has another key or size', { cause })
  }
  return new Blob(chunks)
}

async function* transform(operation: 'encrypt' | 'decrypt', { document, key, size }: FileSecret, content: Blob) {
  const subtle = crypto.subtle ?? fail('ENCRYPTION_UNSUPPORTED', 'encryption needs HTTPS or localhost')
  const imported = await subtle.importKey('raw', key as BufferSource, 'AES-GCM', false, [operation])
  const additionalData = label('file', document, `${size}`) as BufferSource
  const step = operation === 'encrypt' ? CHUNK_BYTES : CHUNK_BYTES + TAG_BYTES
  for (let index = 0; index < chunkCount(size) || index * step < content.size; index += 1) {
    const iv = new Uint8Array(NONCE_BYTES)
    new DataView(iv.buffer).setUint32(NONCE_BYTES - 4, index)
    const chunk = await content.slice(index * step, (index + 1) * step).arrayBuffer()
    yield await subtle[operation]({ name: 'AES-GCM', iv, additionalData }, imported, chunk)
  }
}
