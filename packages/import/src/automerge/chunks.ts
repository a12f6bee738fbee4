/** Checks the chunks of an Automerge file, because Automerge can load a damaged one without an error. */
import { sha256 } from '@joinery/core/sha256'

const MAGIC = '856f4a83'
/** A chunk has the magic bytes, a checksum of the rest, its type, a length in LEB128, and its content. */
const [CHECKSUM_AT, TYPE_AT, LENGTH_AT] = [4, 8, 9]
const DEFLATED_CHANGE = 2

export const startsWithChunk = (bytes: Uint8Array): boolean => bytes.subarray(0, CHECKSUM_AT).toHex() === MAGIC

/** @param hashOfChange returns the hash of a deflated change, which covers its inflated form. */
export function checkChunks(bytes: Uint8Array, hashOfChange: (chunk: Uint8Array) => string): void {
  for (let start = 0; start < bytes.length;) {
    const chunk = bytes.subarray(start, endOf(bytes, start))
    if (!startsWithChunk(chunk)) throw new Error(`expected a chunk at byte ${start}`)
    const hash = chunk[TYPE_AT] === DEFLATED_CHANGE ? hashOfChange(chunk) : sha256(chunk.subarray(TYPE_AT)).toHex()
    if (!hash.startsWith(chunk.subarray(CHECKSUM_AT, TYPE_AT).toHex()))
      throw new Error(`wrong checksum at byte ${start}`)
    start += chunk.length
  }
}

function endOf(bytes: Uint8Array, start: number): number {
  let length = 0
  for (const [i, byte] of bytes.subarray(start + LENGTH_AT, start + LENGTH_AT + 5).entries()) {
    length += (byte & 0x7f) * 0x80 ** i
    if (byte < 0x80) return start + LENGTH_AT + i + 1 + length
  }
  throw new Error(`invalid chunk at byte ${start}`)
}
