/** Encodings of signed integers, fixed-width numbers and length-prefixed bytes. */
import type { Reader } from './reader.ts'
import type { Writer } from './writer.ts'

/** Writes a signed integer of magnitude below 2^52 as a zigzag varint. */
export function writeSigned(writer: Writer, value: number): void {
  writer.varint(value < 0 ? -2 * value - 1 : 2 * value)
}

export function readSigned(reader: Reader): number {
  const value = reader.varint()
  return value % 2 === 1 ? -(value + 1) / 2 : value / 2
}

const float = /* @__PURE__ */ new DataView(/* @__PURE__ */ new ArrayBuffer(8))

/** Writes an unsigned 32-bit integer in little-endian order. */
export function writeUint32(writer: Writer, value: number): void {
  for (let shift = 0; shift < 32; shift += 8) writer.byte((value >>> shift) & 255)
}

export function readUint32(reader: Reader): number {
  const { bytes, at } = reader
  reader.skip(4)
  const low = (bytes[at] as number) | ((bytes[at + 1] as number) << 8) | ((bytes[at + 2] as number) << 16)
  return (low | ((bytes[at + 3] as number) << 24)) >>> 0
}

/** Writes an IEEE 754 double in little-endian order. */
export function writeFloat64(writer: Writer, value: number): void {
  float.setFloat64(0, value, true)
  for (let i = 0; i < 8; i += 1) writer.byte(float.getUint8(i))
}

export function readFloat64(reader: Reader): number {
  const { buffer, byteOffset, byteLength } = reader.view(8)
  return new DataView(buffer, byteOffset, byteLength).getFloat64(0, true)
}

export function writeBlock(writer: Writer, bytes: Uint8Array): void {
  writer.varint(bytes.length)
  writer.append(bytes)
}

/** Reads length-prefixed bytes and returns a copy. */
export function readBlock(reader: Reader, bytesMax: number): Uint8Array {
  return reader.view(reader.varint(bytesMax)).slice()
}
