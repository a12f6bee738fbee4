/** Encodes set elements together with the dots that added them. */
import { type JsonValue, readJson, writeJson } from '../../codec/json.ts'
import { readValues, writeValues } from '../../codec/values.ts'
import type { Decoder, Encoder } from '../codec.ts'
import { readDotColumn, writeDotColumn } from '../dot-column.ts'
import { readOwnDot, writeDot } from '../dots.ts'

/** Parallel arrays of elements and their dots. */
export interface Additions<T> {
  /** The added elements. */
  readonly elems: readonly T[]
  /** The packed dot of each addition, at the index of its element. */
  readonly dots: readonly number[]
}

/** Writes `count  dots  values` as columns, or `1  dot  value` in the common case of a single addition. */
export function writeAdditions(out: Encoder, { elems, dots }: Additions<JsonValue>): void {
  out.writer.varint(dots.length)
  if (dots.length === 1) {
    writeDot(out, dots[0] as number)
    writeJson(out.writer, elems[0] as JsonValue)
  } else if (dots.length > 1) {
    writeDotColumn(out, dots)
    writeValues(out.writer, elems)
  }
}

export function readAdditions<T extends JsonValue>(input: Decoder): Additions<T> {
  const { reader } = input
  const count = reader.count()
  if (count === 0) return NO_ADDITIONS
  if (count === 1) return { dots: [readOwnDot(input)], elems: [readJson(reader) as T] }
  const { dots } = readDotColumn(input, count)
  for (const dot of dots) if (!input.claim.has(dot)) input.reader.invalid('unknown id')
  if (dots.length !== count) reader.invalid('invalid length')
  return { dots, elems: readValues(reader, count) as T[] }
}

const NO_ADDITIONS: Additions<never> = { dots: [], elems: [] }
