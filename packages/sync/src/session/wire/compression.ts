/**
 * Compressed payloads: a marker byte that no change, bundle or snapshot starts with, the original length, and the
 * deflated data. Results are cached because many clients receive the same payload.
 */
import { CoreError, Reader, Writer } from '@joinery/core'
import { deflateBytesMax, deflateBytesMin } from './limits.ts'
import { SessionRefusal } from './refusal.ts'

/** Deflate (RFC 1951, no header), from the platform or a library. */
export interface Compression {
  /** Returns the compressed form of `bytes`. */
  deflate(bytes: Uint8Array): Uint8Array
  /** Throws if the input is invalid or inflates to more than `length` bytes. Must not allocate more than that. */
  inflate(bytes: Uint8Array, length: number): Uint8Array
}

/** The first byte of a payload that was deflated. */
export const DEFLATED = 0x1d
/** A payload is sent deflated only if it shrinks to at most this fraction of its size. */
const GAIN_MIN = 0.9
/** Space reserved for the marker byte and the length. */
const HEAD_BYTES = 10

/** Compresses and decompresses payloads. A payload that goes to many clients is compressed only once. */
export class Packer {
  readonly #compression: Compression
  readonly #packed = new WeakMap<Uint8Array, Uint8Array>()

  constructor(compression: Compression) {
    this.#compression = compression
  }

  /** Deflates a payload if that is worthwhile. The result is cached, so the payload must not be modified later. */
  pack(payload: Uint8Array): Uint8Array {
    if (payload.length < deflateBytesMin || payload.length > deflateBytesMax) return payload
    const known = this.#packed.get(payload)
    if (known !== undefined) return known
    const packed = this.#pack(payload)
    this.#packed.set(payload, packed)
    return packed
  }

  #pack(payload: Uint8Array): Uint8Array {
    const deflated = this.#compression.deflate(payload)
    if (deflated.length > GAIN_MIN * payload.length) return payload
    const writer = new Writer(deflated.length + HEAD_BYTES)
    writer.byte(DEFLATED)
    writer.varint(payload.length)
    writer.append(deflated)
    return writer.finish()
  }

  /** Inflates a payload if it is deflated. Throws `SessionRefusal`. */
  unpack(payload: Uint8Array, bytesMax: number): Uint8Array {
    if (payload[0] !== DEFLATED) return payload
    const { length, at } = headOf(payload)
    if (length > bytesMax) throw new SessionRefusal('payload_too_large', `payload size ${length} exceeds ${bytesMax}`)
    const bytes = this.#inflated(payload.subarray(at), length)
    if (bytes.length !== length) throw new SessionRefusal('malformed', 'payload length mismatch')
    return bytes
  }

  #inflated(deflated: Uint8Array, length: number): Uint8Array {
    try {
      return this.#compression.inflate(deflated, length)
    } catch (cause) {
      throw new SessionRefusal('malformed', 'cannot decompress the payload', { cause })
    }
  }
}

/** Returns a payload's inflated length without inflating it. Throws `SessionRefusal` (`malformed`). */
export function unpackedLength(payload: Uint8Array): number {
  return payload[0] === DEFLATED ? headOf(payload).length : payload.length
}

function headOf(payload: Uint8Array): { readonly length: number; readonly at: number } {
  const reader = new Reader(payload, 1)
  try {
    const length = reader.varint()
    return { length, at: payload.length - reader.remaining }
  } catch (error) {
    if (!(error instanceof CoreError)) throw error
    throw new SessionRefusal('malformed', 'invalid payload length', { cause: error })
  }
}
