/** Encodes bytes as text with six bits per character. */

/** An alphabet in ASCII order, so that encoded strings sort like the bytes they encode. */
export const ORDERED = '-0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz'

/** Encodes every three bytes as four characters. An incomplete last group is padded with zeros. */
export function sixBits(bytes: Uint8Array): string {
  let text = ''
  for (let i = 0; i < bytes.length; i += 3) {
    const word = ((bytes[i] as number) << 16) | ((bytes[i + 1] as number) << 8) | (bytes[i + 2] as number)
    for (let shift = 18; shift >= 0; shift -= 6) text += ORDERED[(word >> shift) & 63]
  }
  return text
}
