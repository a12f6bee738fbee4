/**
 * Compressed snapshots. Adapters store them, and compute their checksums, like any other bytes:
 * `MARKER`, the plain length (32 bits, big-endian), and a zlib stream (RFC 1950). This layout never changes.
 */
import type { DocumentKey, StoredSnapshot } from '@joinery/sync'
import { damaged } from './failure.ts'

/** Marks a compressed snapshot. No document encoding starts with these bytes. */
export const MARKER: readonly number[] = [0xff, 0x4a, 0x4e, 0x52, 0x59, 0x7a, 0x00, 0x01]
export const HEADER_BYTES = 12

/** Smaller snapshots are not worth compressing. */
const PLAIN_BYTES_MIN = 512
/** Larger snapshots are stored uncompressed, so this also limits the output of decompression. */
export const PLAIN_BYTES_MAX = 268_435_456

export interface Codec {
  deflate(bytes: Uint8Array): Promise<Uint8Array>
  /** Rejects if the stream is damaged, and as soon as it yields more than `bytesMax`. */
  inflate(bytes: Uint8Array, bytesMax: number): Promise<Uint8Array>
}

/** Returns the uncompressed length from the header, or undefined if the bytes are not compressed. */
export function plainLength(bytes: Uint8Array): number | undefined {
  if (bytes.length < HEADER_BYTES || MARKER.some((byte, i) => byte !== bytes[i])) return undefined
  return new DataView(bytes.buffer, bytes.byteOffset).getUint32(MARKER.length)
}

/** Returns whether to compress a snapshot. Always true if it starts with `MARKER`, so that it round-trips. */
export function isToCompress({ bytes }: StoredSnapshot): boolean {
  const isWorthIt = bytes.length >= PLAIN_BYTES_MIN && bytes.length <= PLAIN_BYTES_MAX
  return isWorthIt || plainLength(bytes) !== undefined
}

export async function compressed(codec: Codec, snapshot: StoredSnapshot): Promise<StoredSnapshot> {
  const plain = snapshot.bytes
  const stream = await codec.deflate(plain)
  if (HEADER_BYTES + stream.length >= plain.length && plainLength(plain) === undefined) return snapshot
  const bytes = new Uint8Array(HEADER_BYTES + stream.length)
  bytes.set(MARKER)
  new DataView(bytes.buffer).setUint32(MARKER.length, plain.length)
  bytes.set(stream, HEADER_BYTES)
  return { ...snapshot, bytes }
}

/** Decompresses a snapshot if necessary. Rejects with `DamagedRecordError` if the compressed data is invalid. */
export async function decompressed(
  codec: Pick<Codec, 'inflate'>,
  key: DocumentKey,
  snapshot: StoredSnapshot,
): Promise<StoredSnapshot> {
  const length = plainLength(snapshot.bytes)
  if (length === undefined) return snapshot
  if (length > PLAIN_BYTES_MAX) throw damaged('snapshot', key)
  const bytes = await codec.inflate(snapshot.bytes.subarray(HEADER_BYTES), length).catch((cause: unknown) => {
    throw Object.assign(damaged('snapshot', key), { cause })
  })
  if (bytes.length !== length) throw damaged('snapshot', key)
  return { ...snapshot, bytes }
}
