/**
 * Accesses bytes as little-endian 32-bit words. Engines bounds-check every array access, so copying or comparing a word
 * costs no more than a single byte.
 */

/** Returns a `DataView` over the same memory. */
export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
}

const scratch = /* @__PURE__ */ new Uint8Array(1024)
const scratchView = /* @__PURE__ */ viewOf(scratch)

/** Like `viewOf`, but cheaper for small inputs. The view may be longer and is only valid until the next call. */
export function borrowView(bytes: Uint8Array): DataView {
  if (bytes.length > scratch.length) return viewOf(bytes)
  scratch.set(bytes)
  return scratchView
}

/** Copies the bytes in `from..to` into words, and fills the last word with zeros. `to` must be at least 4. */
export function readWords(view: DataView, from: number, to: number, words: number[]): void {
  let count = 0
  let at = from
  for (; at + 4 <= to; at += 4) words[count++] = view.getInt32(at, true)
  if (at < to) words[count] = view.getInt32(to - 4, true) >>> (8 * (at + 4 - to))
}

/** Writes `size` bytes as whole words. The caller must reserve up to three extra bytes. */
export function putWords(view: DataView, from: number, size: number, words: readonly number[]): void {
  for (let at = 0; at < size; at += 4) view.setInt32(from + at, words[at >> 2] as number, true)
}
