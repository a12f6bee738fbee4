/** Session compression using Node's zlib. */
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import type { Compression } from '@joinery/sync'

/** The fastest level. Documents are already columnar, so higher levels save only about 17% at triple the cost. */
const LEVEL = 1

export const nodeCompression: Compression = {
  deflate: (bytes) => plain(deflateRawSync(bytes, { level: LEVEL })),
  inflate: (bytes, length) => plain(inflateRawSync(bytes, { maxOutputLength: Math.max(1, length) })),
}

/** Returns a plain `Uint8Array` view, because `slice` on a `Buffer` does not copy. */
function plain(buffer: Buffer): Uint8Array {
  return new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.length)
}
