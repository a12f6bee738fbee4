/**
 * Encodes many strings as one UTF-8 block, which a single native call can convert, plus a column of their lengths.
 *
 *     size  concatenated UTF-8  per run of equal lengths: 2 × length + more, [how many more - 1]
 *
 * Lengths are in UTF-16 code units, so each string is a slice of the decoded block and keeps the block in memory.
 */
import type { Reader } from './reader.ts'
import { isWellFormed, readUtf8, takesMore, writeUtf8 } from './utf8.ts'
import type { Writer } from './writer.ts'

/** Maximum number of strings concatenated per encoder call. One call is cheaper than encoding each string. */
const PIECE_TEXTS = 256
/** Concatenation also stops once the result reaches this many code units. */
const PIECE_UNITS = 8192

/** Writes a list of well-formed strings. */
export function writeTexts(writer: Writer, texts: readonly string[]): void {
  const count = texts.length
  const lengths = new Uint32Array(count)
  const start = writer.length
  writer.byte(0)
  for (let i = 0; i < count;) {
    let piece = ''
    for (const end = Math.min(count, i + PIECE_TEXTS); i < end && piece.length < PIECE_UNITS; i += 1) {
      const text = texts[i] as string
      lengths[i] = text.length
      piece += text
    }
    writer.reserve(piece.length * 3)
    writer.length += writeUtf8(piece, writer.bytes, writer.length)
  }
  writer.prefix(start, start + 1, writer.length - start - 1)
  writeLengths(writer, lengths)
}

function writeLengths(writer: Writer, lengths: Uint32Array): void {
  const count = lengths.length
  for (let i = 0; i < count;) {
    const length = lengths[i] as number
    let end = i + 1
    while (end < count && lengths[end] === length) end += 1
    writer.varint(2 * length + (end > i + 1 ? 1 : 0))
    if (end > i + 1) writer.varint(end - i - 2)
    i = end
  }
}

/**
 * Reads strings of at most `bytesMax` bytes each.
 * @param count the number of strings, which the caller must have checked against the input size.
 */
export function readTexts(reader: Reader, count: number, bytesMax: number): string[] {
  const size = reader.varint()
  const { at } = reader
  reader.skip(size)
  const all = readUtf8(reader.bytes, at, reader.at)
  const texts = new Array<string>(count)
  let from = 0
  let before = -1
  for (let i = 0; i < count;) {
    const head = reader.varint()
    const length = Math.floor(head / 2)
    const times = head % 2 === 0 ? 1 : reader.varint() + 2
    if (length === before) reader.invalid('invalid encoding')
    if (length > bytesMax || times > count - i || length * times > all.length - from) reader.invalid('invalid length')
    before = length
    for (const end = i + times; i < end; i += 1) {
      texts[i] = all.slice(from, from + length)
      from += length
    }
  }
  if (from !== all.length) reader.invalid('invalid length')
  if (all.length !== size) checkTexts(reader, texts, bytesMax)
  return texts
}

/** Rejects strings that are too long or end inside a surrogate pair. */
function checkTexts(reader: Reader, texts: readonly string[], bytesMax: number): void {
  for (const text of texts) {
    if (!isWellFormed(text)) reader.invalid('value out of range')
    if (takesMore(text, bytesMax)) reader.invalid('value out of range')
  }
}
