/**
 * Archive lines. Each is a JSON object that ends with a checksum of its preceding text, so that damage can be reported
 * by line number. `docs/protocol/archive.md` describes the format.
 */
import { createHash } from 'node:crypto'
import { DataError } from './errors.ts'

/** The fields of an archive line. */
export type Line = Readonly<Record<string, unknown>>

/** The length of the checksum suffix `,"sum":"01234567"}`. */
const SUM_BYTES = 18
const SUM_DIGITS = 8
const NEWLINE = 0x0a
const RETURN = 0x0d
const BYTE_ORDER_MARK = Buffer.from('\ufeff')

function sumOf(text: string | Uint8Array): string {
  return createHash('sha256').update(text).digest('hex').slice(0, SUM_DIGITS)
}

/** Serializes a non-empty object as an archive line with a checksum. */
export function sealed(line: Line): string {
  const text = JSON.stringify(line).slice(0, -1)
  return `${text},"sum":"${sumOf(text)}"}\n`
}

/** A raw, unparsed line. */
export interface ReadLine {
  readonly bytes: Uint8Array
  /** The 1-based line number. */
  readonly number: number
  /** Whether this is the last line and has no line break, which may indicate truncation. */
  readonly isOpen: boolean
}

/** Splits input at LF or CRLF. Skips empty lines and a byte order mark. Throws once a line exceeds `lineBytesMax`. */
export async function* splitLines(
  chunks: AsyncIterable<Uint8Array>,
  lineBytesMax: number,
): AsyncGenerator<ReadLine, void, undefined> {
  let begun: Uint8Array[] = []
  let begunBytes = 0
  let number = 1
  const take = (part: Uint8Array) => {
    begunBytes += part.byteLength
    if (begunBytes > lineBytesMax) {
      throw new DataError('DATA_DAMAGED', `the line is longer than ${lineBytesMax} bytes`, { line: number })
    }
    begun.push(part)
  }
  const finish = (isOpen: boolean): ReadLine => {
    const whole = begun.length === 1 ? begun[0]! : Buffer.concat(begun)
    const start = number === 1 && BYTE_ORDER_MARK.equals(whole.subarray(0, 3)) ? 3 : 0
    const line = { bytes: whole.subarray(start, whole.at(-1) === RETURN ? -1 : undefined), number, isOpen }
    begun = []
    begunBytes = 0
    number += 1
    return line
  }
  for await (const chunk of chunks) {
    let from = 0
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, from)) {
      take(chunk.subarray(from, end))
      const line = finish(false)
      if (line.bytes.length > 0) yield line
      from = end + 1
    }
    if (from < chunk.length) take(chunk.subarray(from))
  }
  if (begunBytes > 0) yield finish(true)
}

/** Verifies and parses a line. Throws `DATA_DAMAGED`, or `DATA_TRUNCATED` if the file ends mid-line. */
export function opened({ bytes, number, isOpen }: ReadLine): Line {
  const end = bytes.length - SUM_BYTES
  const seal = Buffer.from(bytes.subarray(Math.max(0, end))).toString('latin1')
  if (seal === `,"sum":"${sumOf(bytes.subarray(0, Math.max(0, end)))}"}`) return objectOf(bytes, number)
  if (isOpen) throw new DataError('DATA_TRUNCATED', 'the file ends in the middle of a line', { line: number })
  throw new DataError('DATA_DAMAGED', 'the line does not match its checksum', { line: number })
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

function objectOf(bytes: Uint8Array, number: number): Line {
  try {
    // A sealed line ends with a closing brace, so valid JSON can only be an object.
    return JSON.parse(utf8.decode(bytes)) as Line
  } catch (cause) {
    throw new DataError('DATA_DAMAGED', 'the line is not valid JSON', { line: number, cause })
  }
}
