/** Writes and reads length-prefixed byte arrays. */
import type { Reader } from './reader.ts'
import type { Writer } from './writer.ts'

export function writeBlock(writer: Writer, bytes: Uint8Array): void {
  writer.varint(bytes.length)
  writer.append(bytes)
}

/** Reads length-prefixed bytes and returns a copy. */
export function readBlock(reader: Reader, bytesMax: number): Uint8Array {
  return reader.view(reader.varint(bytesMax)).slice()
}
