/** Compression in Node, on its thread pool. */
import { promisify } from 'node:util'
import { deflate, inflate, inflateSync } from 'node:zlib'
import { type Codec, HEADER_BYTES, PLAIN_BYTES_MAX, plainLength } from './compression.ts'

/** Each chunk of output costs a turn of the event loop. */
const chunkSizeFor = (bytes: number): number => Math.min(bytes + 64, 1_048_576)

export const zlibCodec: Codec = {
  deflate: (bytes) => promisify(deflate)(bytes, { chunkSize: chunkSizeFor(bytes.length) }),
  inflate: async (bytes, bytesMax) =>
    new Uint8Array(await promisify(inflate)(bytes, { maxOutputLength: bytesMax, chunkSize: chunkSizeFor(bytesMax) })),
}

/** The plain bytes of a stored snapshot, for salvage. Returns undefined if they cannot be inflated. */
export function plainBytesSync(bytes: Uint8Array): Uint8Array | undefined {
  const length = plainLength(bytes)
  if (length === undefined) return bytes
  try {
    return inflateSync(bytes.subarray(HEADER_BYTES), { maxOutputLength: Math.min(length, PLAIN_BYTES_MAX) })
  } catch {
    // Reading the snapshot reports it as damaged.
    return undefined
  }
}
