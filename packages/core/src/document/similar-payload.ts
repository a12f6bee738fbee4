/**
 * Encodes the payload of a change as its difference from the payload of its author's previous change. While a user types or counts, only a
 * byte or two differ, besides the number of the first dot.
 *
 *     alike: 1 + 2 * count, then per other byte: bytes to skip, the byte
 *     else:  2 * equal bytes at the start, then the rest
 */
import type { Reader } from '../codec/reader.ts'
import { putVarint, type Writer } from '../codec/writer.ts'
import { PAYLOAD_BYTES_MAX } from './short-bundle-layout.ts'

interface Earlier {
  readonly payload: Uint8Array
  readonly payloadSize: number
  readonly first: number
  readonly length: number
}

/** Filled by `predict`. The new dot may be longer than the old one. */
const expected = /* @__PURE__ */ new Uint8Array(PAYLOAD_BYTES_MAX + 8)

/** Expects the same payload again, with the next dot in place of its own. Returns the size. */
function predict({ payload, payloadSize: end, first, length }: Earlier): number {
  // Sequences count from 0, all other types from 1.
  const inSequence = find(payload, end, first - 1)
  let at = inSequence < end ? inSequence : find(payload, end, first)
  for (let i = 0; i < at; i += 1) expected[i] = payload[i] as number
  if (at === end) return end
  let size = putVarint(expected, at, first + length - (inSequence < end ? 1 : 0))
  while ((payload[at] as number) > 127) at += 1
  while (++at < end) expected[size++] = payload[at] as number
  return size
}

/** Writes how the bytes from an offset on differ from the expected ones. */
export function writePayload(writer: Writer, bytes: Uint8Array, from: number, last: Earlier): void {
  const expectedSize = predict(last)
  const size = bytes.length - from
  const common = Math.min(size, expectedSize)
  let start = 0
  while (start < common && bytes[from + start] === expected[start]) start += 1
  if (size === expectedSize && writeAlike(writer, bytes, from, start)) return
  writer.varint(2 * start)
  writer.append(bytes, size - start, from + start)
}

/** Returns false, with nothing written, if the list of differences is longer than the bytes from `start` on. */
function writeAlike(writer: Writer, bytes: Uint8Array, from: number, start: number): boolean {
  const size = bytes.length - from
  writer.reserve(1 + 2 * size)
  const { bytes: out, length: head } = writer
  let end = head + 1
  for (let at = start, behind = 0; at < size; at += 1) {
    const byte = bytes[from + at] as number
    if (byte === expected[at]) continue
    out[end++] = at - behind
    out[end++] = byte
    behind = at + 1
  }
  if (end - head - 1 > size - start) return false
  out[head] = end - head
  writer.length = end
  return true
}

/** Reads what `writePayload` wrote, up to the end, and writes the payload. Throws `CORE_DECODE_*`. */
export function readPayload(reader: Reader, writer: Writer, last: Earlier): void {
  const size = predict(last)
  const head = reader.varint(2 * size + 1)
  const from = writer.length
  if (head % 2 === 0) {
    writer.append(expected, head >> 1)
    writer.append(reader.bytes, reader.remaining, reader.at)
    reader.at = reader.end
    return
  }
  writer.append(expected, size)
  for (let left = head >> 1, at = 0; left > 0; left -= 1, at += 1) {
    at += reader.varint(size)
    if (at >= size) reader.invalid('out of range')
    writer.bytes[from + at] = reader.byte()
  }
  reader.finish()
}

/** Where the varint of a counter first occurs before `to`; `to` if it does not. */
function find(bytes: Uint8Array, to: number, counter: number): number {
  const lead = counter > 127 ? (counter & 127) | 128 : counter
  for (let start = 0; start < to; start += 1) {
    if (bytes[start] !== lead) continue
    let at = start
    let rest = counter
    for (; rest > 127 && bytes[at] === ((rest & 127) | 128); at += 1) rest >>>= 7
    if (at < to && rest < 128 && bytes[at] === rest) return start
  }
  return to
}
