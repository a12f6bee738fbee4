/** Snappy, in which LevelDB compresses blocks: a length, then bytes as they are and copies of what came before. */
import { Reader } from '@joinery/core'

/** Undefined for what is none. */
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
    // Byte by byte: a copy may reach into itself.
    for (const end = at + length; at < end; at += 1) bytes[at] = bytes[at - back] as number
  }
  return at === bytes.length ? bytes : undefined
}

function littleEndian(reader: Reader, count: number): number {
  let value = 0
  for (let i = 0; i < count; i += 1) value += reader.byte() * 256 ** i
  return value
}
