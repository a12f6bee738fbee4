/** Base64url without padding, in its one canonical form. */

export const toText = (bytes: Uint8Array): string => bytes.toBase64({ alphabet: 'base64url', omitPadding: true })

/** Returns no bytes for malformed text. Nothing that is decoded may be empty, so it then fails verification. */
export function toBytes(text: string): Uint8Array<ArrayBuffer> {
  try {
    // Strict decoding refuses unused bits that are set, but needs padding.
    const padded = text + '='.repeat(-text.length & 3)
    const bytes = Uint8Array.fromBase64(padded, { alphabet: 'base64url', lastChunkHandling: 'strict' })
    // White space and padding in the text are accepted, but shorten the result.
    return Math.ceil((bytes.length * 4) / 3) === text.length ? bytes : new Uint8Array()
  } catch (error) {
    if (error instanceof SyntaxError) return new Uint8Array()
    throw error
  }
}
