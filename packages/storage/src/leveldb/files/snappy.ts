/** Snappy, LevelDB's block compression. The format is a length followed by literals and back-references. */
import { Reader } from '@joinery/core'

/** Decompresses a block. Returns undefined if a length or back-reference is invalid. */
export function unpackSnappy(packed: Uint8Array): Uint8Array | undefined {
  const reader = new Reader(packed)
  const bytes = new Uint8Array(reader.varint(2 ** 31))
  let at = 0
  while (reader.remaining > 0) {
    const tag = reader.byte()
    const high = tag >>> 2
    if ((tag & 3) === 0) {
      const length = 1 + (high < 60 ? high : littleEndian(reader, high - 59))
      if (at + length > bytes.length) return undefined
      bytes.set(reader.view(length), at)
      at += length
      continue
    }
    const isShort = (tag & 3) === 1
    const length = isShort ? 4 + (high & 7) : 1 + high
    const back = isShort ? (high >>> 3) * 256 + reader.byte() : littleEndian(reader, (tag & 3) === 2 ? 2 : 4)
    if (back === 0 || back > at || at + length > bytes.length) return undefined
    // Copy byte by byte, because the source and destination may overlap.
    for (const end = at + length; at < end; at += 1) bytes[at] = bytes[at - back] as number
  }
  return at === bytes.length ? bytes : undefined
}

function littleEndian(reader: Reader, count: number): number {
  let value = 0
  for (let i = 0; i < count; i += 1) value += reader.byte() * 256 ** i
  return value
}
