/** The checksum of LevelDB's files: CRC-32C, turned and shifted, as a file may hold checksums of its own. */
const POLYNOMIAL = 0x82f63b78
const MASK_DELTA = 0xa282ead8

const table = Uint32Array.from({ length: 256 }, (_, byte) => {
  let rest = byte
  for (let bit = 0; bit < 8; bit += 1) rest = rest & 1 ? (rest >>> 1) ^ POLYNOMIAL : rest >>> 1
  return rest
})

/** As it stands beside these bytes. */
export function checksum(bytes: Uint8Array, from: number, to: number): number {
  let crc = -1
  for (let at = from; at < to; at += 1) crc = extended(crc, bytes[at] as number)
  return masked(~crc)
}

/** The end of the shortest run of bytes that is followed by its checksum. */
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
