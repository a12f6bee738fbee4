/**
 * Encodes the payload of a change as its difference from the payload of its author's previous change. While a user types or counts, only a
 * byte or two differ, besides the number of the first dot.
 *
 *     alike: 1 + 2 * count, then per other byte: bytes to skip, the byte
 *     else:  2 * equal bytes at the start, then the rest
 */
import type { Reader } from '../codec/reader.ts'
import { putWords } from '../codec/words.ts'
import { putVarint, Writer } from '../codec/writer.ts'
import { EXPECTED_BYTES_MAX } from './short-bundle-layout.ts'

interface Earlier {
  readonly words: readonly number[]
  readonly payloadSize: number
  readonly first: number
  readonly length: number
}

/** What `writePayload` compares with. */
const expected = /* @__PURE__ */ new Writer(0)

/**
 * Expects the same payload again, with the next dot in place of its own. Puts it behind the end of the writer, and
 * returns its size.
 */
function predict(writer: Writer, { words, payloadSize, first, length }: Earlier): number {
  writer.reserve(EXPECTED_BYTES_MAX)
  const { bytes, length: from } = writer
  const to = from + payloadSize
  putWords(writer.view(), from, payloadSize, words)
  // Sequences count from 0, all other types from 1.
  for (let counter = first - 1; counter <= first; counter += 1) {
    const at = find(bytes, from, to, counter)
    if (at < to) return payloadSize + replaceCounter(bytes, at, to, counter, length)
  }
  return payloadSize
}

/** Adds to the counter at an offset of a payload that ends at `to`. Returns by how many bytes the payload has grown. */
function replaceCounter(bytes: Uint8Array, at: number, to: number, counter: number, step: number): number {
  if ((counter & 127) + step < 128) {
    bytes[at] = (bytes[at] as number) + step
    return 0
  }
  const growth = sizeOf(counter + step) - sizeOf(counter)
  bytes.copyWithin(at + growth, at, to)
  putVarint(bytes, at, counter + step)
  return growth
}

/**
 * Writes how the bytes from an offset on differ from the expected ones.
 * @param words the same bytes, at least as many as are expected.
 */
export function writePayload(
  writer: Writer,
  bytes: Uint8Array,
  from: number,
  words: readonly number[],
  last: Earlier,
): void {
  const expectedSize = predict(expected, last)
  const size = bytes.length - from
  const common = Math.min(size, expectedSize)
  const head = writer.length
  writer.reserve(1 + 2 * common)
  const out = writer.bytes
  const end = putDifferences(out, head + 1, words, common)
  const start = end > head + 1 ? (out[head + 1] as number) : common
  if (size === expectedSize && end - head - 1 <= size - start) {
    out[head] = end - head
    writer.length = end
  } else {
    writer.varint(2 * start)
    writer.append(bytes, size - start, from + start)
  }
}

/** Lists those of the first `size` bytes that are not as expected. Returns the offset behind the list. */
function putDifferences(out: Uint8Array, from: number, words: readonly number[], size: number): number {
  const view = expected.view()
  let end = from
  for (let wordAt = 0, behind = 0; wordAt < size; wordAt += 4) {
    const word = words[wordAt >> 2] as number
    for (let different = word ^ view.getInt32(wordAt, true); different !== 0; ) {
      // The offset in bits of the first byte that differs.
      const shift = (31 - Math.clz32(different & -different)) & 24
      const at = wordAt + (shift >> 3)
      if (at >= size) break
      out[end++] = at - behind
      out[end++] = word >> shift
      behind = at + 1
      different &= ~(255 << shift)
    }
  }
  return end
}

/** Reads what `writePayload` wrote, up to the end, and writes the payload. Throws `CORE_DECODE_*`. */
export function readPayload(reader: Reader, writer: Writer, last: Earlier): void {
  const size = predict(writer, last)
  const head = reader.varint(2 * size + 1)
  const { bytes, length: from } = writer
  if ((head & 1) === 0) {
    writer.length = from + (head >> 1)
    writer.append(reader.bytes, reader.remaining, reader.at)
    reader.at = reader.end
    return
  }
  writer.length = from + size
  for (let left = head >> 1, at = 0; left > 0; left -= 1, at += 1) {
    at += reader.varint(size)
    if (at >= size) reader.invalid('out of range')
    bytes[from + at] = reader.byte()
  }
  reader.finish()
}

/** The number of bytes in the varint of a counter. */
function sizeOf(counter: number): number {
  let size = 1
  for (let limit = 128; counter >= limit; limit *= 128) size += 1
  return size
}

/** Where the varint of a counter first occurs in `from..to`; `to` if it does not. */
function find(bytes: Uint8Array, from: number, to: number, counter: number): number {
  const lead = counter > 127 ? (counter & 127) | 128 : counter
  for (let start = from; start < to; start += 1) {
    if (bytes[start] !== lead) continue
    let at = start
    let rest = counter
    for (; rest > 127 && bytes[at] === ((rest & 127) | 128); at += 1) rest >>>= 7
    if (at < to && rest < 128 && bytes[at] === rest) return start
  }
  return to
}
