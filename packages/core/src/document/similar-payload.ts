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

export class SimilarPayload {
  /** The expected payload. V8 keeps arrays up to this size on its heap, where they cost far less. */
  #bytes = new Uint8Array(PAYLOAD_BYTES_MAX)
  #size = 0

  /** Expects the payload in `from..to` again, with the dot `next` in place of `first`. */
  predict(bytes: Uint8Array, from: number, to: number, first: number, next: number): void {
    this.#size = 0
    if (to - from > PAYLOAD_BYTES_MAX) return
    // The new dot may be longer.
    if (to - from + 8 > this.#bytes.length) this.#bytes = new Uint8Array(PAYLOAD_BYTES_MAX + 8)
    const expected = this.#bytes
    // Sequences count from 0, all other types from 1.
    const inSequence = find(bytes, from, to, first - 1)
    let at = inSequence < to ? inSequence : find(bytes, from, to, first)
    let size = at - from
    for (let i = 0; i < size; i += 1) expected[i] = bytes[from + i] as number
    if (at < to) {
      size = putVarint(expected, size, inSequence < to ? next - 1 : next)
      while ((bytes[at] as number) > 127) at += 1
      while (++at < to) expected[size++] = bytes[at] as number
    }
    this.#size = size
  }

  /** Writes how the bytes from an offset on differ from the expected ones. */
  write(writer: Writer, bytes: Uint8Array, from: number): void {
    const expected = this.#bytes
    const size = bytes.length - from
    const common = Math.min(size, this.#size)
    let start = 0
    while (start < common && bytes[from + start] === expected[start]) start += 1
    if (size === this.#size && this.#writeAlike(writer, bytes, from, start)) return
    writer.varint(2 * start)
    writer.append(bytes, size - start, from + start)
  }

  /** Returns false, with nothing written, if the list of differences is longer than the bytes from `start` on. */
  #writeAlike(writer: Writer, bytes: Uint8Array, from: number, start: number): boolean {
    const expected = this.#bytes
    const size = this.#size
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

  /** Reads what `write` wrote, up to the end, and writes the payload. Throws `CORE_DECODE_*`. */
  read(reader: Reader, writer: Writer): void {
    const size = this.#size
    const head = reader.varint(2 * size + 1)
    const from = writer.length
    if (head % 2 === 0) {
      writer.append(this.#bytes, head >> 1)
      writer.append(reader.bytes, reader.remaining, reader.at)
      reader.at = reader.end
      return
    }
    writer.append(this.#bytes, size)
    for (let left = head >> 1, at = 0; left > 0; left -= 1, at += 1) {
      at += reader.varint(size)
      if (at >= size) reader.invalid('out of range')
      writer.bytes[from + at] = reader.byte()
    }
    reader.finish()
  }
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
