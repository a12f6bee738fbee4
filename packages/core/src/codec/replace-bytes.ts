/** Finds and replaces strings in encoded content without decoding it. */
import { encodeUtf8 } from './utf8.ts'

/** Yields the byte offset of each occurrence of a string. */
export function* offsetsOf(bytes: Uint8Array, text: string, from: number): Generator<number> {
  const wanted = encodeUtf8(text)
  const first = wanted[0] as number
  for (let at = bytes.indexOf(first, from); at >= 0; at = bytes.indexOf(first, at + 1)) {
    let same = 1
    while (same < wanted.length && bytes[at + same] === wanted[same]) same += 1
    if (same === wanted.length) yield at
  }
}

/** Returns a copy with `text` written at each offset. Lengths do not change, so the encoding stays valid. */
export function overwritten(bytes: Uint8Array, offsets: Iterable<number>, text: string): Uint8Array {
  const copy = Uint8Array.from(bytes)
  const written = encodeUtf8(text)
  for (const at of offsets) copy.set(written, at)
  return copy
}
