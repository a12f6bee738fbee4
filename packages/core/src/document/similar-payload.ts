/**
 * Delta-encodes the payload of a change against that of its author's previous change. While a user types or increments
 * a counter, only the first dot and one or two other bytes differ.
 *
 *     similar:    1 + 2 * count, then for each differing byte: bytes to skip, the new byte
 *     otherwise:  2 * length of the common prefix, then the remaining bytes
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

/** A scratch buffer for the predicted payload that `writePayload` compares against. */
const expected = /* @__PURE__ */ new Writer(0)

/**
 * Predicts the next payload as the previous one with its dot advanced. Writes the prediction past the end of the
 * writer, without changing the writer's length, and returns its size.
 */
function predict(writer: Writer, { words, payloadSize, first, length }: Earlier): number {
  writer.reserve(EXPECTED_BYTES_MAX)
  const { bytes, length: from } = writer
  const to = from + payloadSize
  putWords(writer.view(), from, payloadSize, words)
  // Try both encodings of the dot: its counter is zero-based in sequences and one-based in all other types.
  for (let counter = first - 1; counter <= first; counter += 1) {
    const at = find(bytes, from, to, counter)
    if (at < to) return payloadSize + replaceCounter(bytes, at, to, counter, length)
  }
  return payloadSize
}

/** Adds `step` to the varint at `at` in a payload that ends at `to`. Returns the payload's growth in bytes. */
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
 * Writes the payload that starts at `from` as a delta against the predicted payload.
 * @param words the payload as 32-bit words, covering at least the predicted size.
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

/** Compares `size` bytes with the prediction and writes those that differ. Returns the end offset in `out`. */
function putDifferences(out: Uint8Array, from: number, words: readonly number[], size: number): number {
  const view = expected.view()
  let end = from
  for (let wordAt = 0, behind = 0; wordAt < size; wordAt += 4) {
    const word = words[wordAt >> 2] as number
    for (let different = word ^ view.getInt32(wordAt, true); different !== 0;) {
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

/** Decodes the output of `writePayload` into `writer`, consuming the whole reader. Throws `CORE_DECODE_*`. */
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
    if (at >= size) reader.invalid('value out of range')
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

/** Returns the offset of the first occurrence of a counter's varint in `from..to`, or `to` if there is none. */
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
