/** Snapshot compression using Node's zlib, which runs on the thread pool. */
import { promisify } from 'node:util'
import { deflate, inflate, inflateSync } from 'node:zlib'
import { type Codec, HEADER_BYTES, PLAIN_BYTES_MAX, plainLength } from './compression.ts'

/** Picks a large output chunk size, because each chunk costs one event loop turn. */
const chunkSizeFor = (bytes: number): number => Math.min(bytes + 64, 1_048_576)

export const zlibCodec: Codec = {
  deflate: (bytes) => promisify(deflate)(bytes, { chunkSize: chunkSizeFor(bytes.length) }),
  inflate: async (bytes, bytesMax) =>
    new Uint8Array(await promisify(inflate)(bytes, { maxOutputLength: bytesMax, chunkSize: chunkSizeFor(bytesMax) })),
}

/** Decompresses a stored snapshot while salvaging a damaged store. Returns undefined if decompression fails. */
export function plainBytesSync(bytes: Uint8Array): Uint8Array | undefined {
  const length = plainLength(bytes)
  if (length === undefined) return bytes
  try {
    return inflateSync(bytes.subarray(HEADER_BYTES), { maxOutputLength: Math.min(length, PLAIN_BYTES_MAX) })
  } catch {
    // Ignore the error: reading the snapshot reports the damage later.
    return undefined
  }
}
