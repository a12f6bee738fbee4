/** Strings are stored as UTF-8 BLOBs, which sort in byte order and can contain any character. */
export function toBytes(text: string): Uint8Array {
  return Buffer.from(text, 'utf8')
}

export function toText(bytes: Uint8Array): string {
  // Avoid `TextDecoder`, which drops a leading U+FEFF.
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('utf8')
}

/** The range `[from, to)` of byte strings that begin with `prefix`. */
export function prefixRange(prefix: string): { readonly from: Uint8Array; readonly to: Uint8Array } {
  const from = toBytes(prefix)
  // UTF-8 never contains 0xff, so that byte sorts after every string, and incrementing a byte cannot overflow.
  if (from.length === 0) return { from, to: Uint8Array.of(0xff) }
  const to = Uint8Array.from(from)
  to[to.length - 1]! += 1
  return { from, to }
}

/** Returns the smallest byte string that sorts after `text`. */
export function successor(text: string): Uint8Array {
  return toBytes(`${text}\0`)
}
