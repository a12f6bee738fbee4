/**
 * Record encoding: numbers as varints, then strings as length-prefixed UTF-8, then raw bytes with no length prefix.
 * A record with a checksum begins with the bytes 80 00, which are not a canonical varint, and then the checksum.
 */
import { CoreError, Reader, Writer } from '@joinery/core'
import type { Unchecked } from '../common/checksums.ts'

const CHECKSUM_MARK = [0x80, 0x00] as const

/** The checksum assigned to an undecodable record. NaN never matches a real checksum. */
export const UNREADABLE: number = Number.NaN

interface Parts {
  readonly checksum?: number
  readonly numbers?: readonly number[]
  readonly texts: readonly string[]
  readonly bytes?: Uint8Array
}

export function record({ checksum, numbers = [], texts, bytes }: Parts): Uint8Array {
  const writer = Writer.take()
  if (checksum !== undefined) {
    for (const byte of CHECKSUM_MARK) writer.byte(byte)
    writer.varint(checksum)
  }
  for (const number of numbers) writer.varint(number)
  for (const text of texts) writer.string(text)
  const whole = bytes ? joined(writer, bytes) : writer.finish()
  writer.release()
  return whole
}

function joined({ bytes: head, length }: Writer, bytes: Uint8Array): Uint8Array {
  const whole = new Uint8Array(length + bytes.byteLength)
  whole.set(head.subarray(0, length))
  whole.set(bytes, length)
  return whole
}

/** Reads a record's fields sequentially. */
interface Fields {
  number(): number
  text(): string
  rest(): Uint8Array
}

const NO_FIELDS: Fields = { number: () => 0, text: () => '', rest: () => new Uint8Array(0) }

export function hasChecksum(bytes: Uint8Array | undefined): boolean {
  return CHECKSUM_MARK.every((byte, i) => bytes?.[i] === byte)
}

/** Decodes a record. A missing or corrupt one gets empty fields and `UNREADABLE`, so that only that record fails. */
export function decode<T>(bytes: Uint8Array | undefined, read: (fields: Fields) => T): Unchecked<T> {
  try {
    const reader = new Reader(bytes ?? new Uint8Array(0))
    const isChecked = hasChecksum(bytes)
    if (isChecked) reader.view(CHECKSUM_MARK.length)
    const checksum = isChecked ? reader.varint() : undefined
    const found = read(fieldsOf(reader))
    return { ...found, checksum: reader.remaining === 0 ? checksum : UNREADABLE }
  } catch (error) {
    if (!(error instanceof CoreError)) throw error
    return { ...read(NO_FIELDS), checksum: UNREADABLE }
  }
}

function fieldsOf(reader: Reader): Fields {
  return {
    number: () => reader.varint(),
    // No length limit is needed: the host enforced one when writing.
    text: () => reader.string(Number.MAX_SAFE_INTEGER),
    rest() {
      // Return a plain `Uint8Array`, because the caller may keep it and `Buffer.slice` does not copy.
      const { buffer, byteOffset, byteLength } = reader.view(reader.remaining)
      return new Uint8Array(buffer, byteOffset, byteLength)
    },
  }
}
