/** A minimal DER (X.690) encoder, sufficient for a certificate. */

/** The DER tags that a certificate needs. */
export const derTag = {
  integer: 0x02,
  bitString: 0x03,
  objectId: 0x06,
  utf8String: 0x0c,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
  /** The context-specific tag `[0]`. */
  context0: 0xa0,
} as const

/** Encodes one value as tag, length and content. */
export function der(tag: number, ...parts: readonly Uint8Array[]): Uint8Array {
  const content = Buffer.concat(parts)
  return Buffer.concat([Uint8Array.of(tag), lengthOf(content.length), content])
}

export function derText(tag: number, text: string): Uint8Array {
  return der(tag, Buffer.from(text, 'utf8'))
}

/** Encodes a DER length. Values of 128 or more are prefixed with the number of length bytes. */
function lengthOf(length: number): Uint8Array {
  if (length < 128) return Uint8Array.of(length)
  const bytes: number[] = []
  for (let rest = length; rest > 0; rest = Math.floor(rest / 256)) bytes.unshift(rest % 256)
  return Uint8Array.of(0x80 | bytes.length, ...bytes)
}
