/**
 * Bytes in words: groups of four, the first byte lowest. Engines check each access to an array, so copying or comparing
 * a word costs no more than doing so with a byte.
 */

/** A view of bytes, to read and write words. */
export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
}

const scratch = /* @__PURE__ */ new Uint8Array(1024)
const scratchView = /* @__PURE__ */ viewOf(scratch)

/** The same, but valid only until the next call, and possibly longer: a small copy costs less than a new view. */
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

/** Writes the words that hold `size` bytes. The caller has reserved up to three bytes more. */
export function putWords(view: DataView, from: number, size: number, words: readonly number[]): void {
  for (let at = 0; at < size; at += 4) view.setInt32(from + at, words[at >> 2] as number, true)
}
