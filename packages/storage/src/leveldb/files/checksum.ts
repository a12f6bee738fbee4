/** LevelDB's checksum: CRC-32C, masked by a rotation and an offset because the data may itself contain CRCs. */
const POLYNOMIAL = 0x82f63b78
const MASK_DELTA = 0xa282ead8

const table = Uint32Array.from({ length: 256 }, (_, byte) => {
  let rest = byte
  for (let bit = 0; bit < 8; bit += 1) rest = rest & 1 ? (rest >>> 1) ^ POLYNOMIAL : rest >>> 1
  return rest
})

/** Derives the next lookup table for slicing-by-4, which processes four bytes per step. */
const followed = (before: Uint32Array) => before.map((rest) => (rest >>> 8) ^ (table[rest & 0xff] as number))
const table1 = followed(table)
const table2 = followed(table1)
const table3 = followed(table2)

/** Returns the masked checksum of a byte range, as LevelDB stores it. */
export function checksum(bytes: Uint8Array, from: number, to: number): number {
  let crc = -1
  let at = from
  for (; at + 4 <= to; at += 4) {
    crc ^= bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)
    crc = table3[crc & 0xff]! ^ table2[(crc >>> 8) & 0xff]! ^ table1[(crc >>> 16) & 0xff]! ^ table[crc >>> 24]!
  }
  for (; at < to; at += 1) crc = extended(crc, bytes[at] as number)
  return masked(~crc)
}

/** Finds the end of a block: the first offset that holds the checksum of all bytes from `from` up to that offset. */
export function checksummedEnd(bytes: Uint8Array, from: number): number | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  let crc = -1
  for (let end = from + 1; end + 4 <= bytes.length; end += 1) {
    crc = extended(crc, bytes[end - 1] as number)
    if (masked(~crc) === view.getUint32(end, true)) return end
  }
  return undefined
}

const extended = (crc: number, byte: number): number => (crc >>> 8) ^ (table[(crc ^ byte) & 0xff] as number)

const masked = (crc: number): number => (((crc >>> 15) | (crc << 17)) + MASK_DELTA) >>> 0
