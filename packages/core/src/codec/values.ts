/**
 * Encodes JSON values as a column of runs of the same kind, so that the kind is written and tested once per run.
 *
 *     per run: kind  length - 1  content
 *
 * The content is empty for null, false and true. Numbers are written in sequence. Several strings use `writeTexts`, a
 * single one is written directly. Arrays and objects are written in sequence, each with its kind.
 */

import * as limits from '../limits.ts'
import { type JsonValue, jsonKind, readContent, writeContent } from './json.ts'
import * as JsonKind from './json-kinds.ts'
import { writeSigned } from './numbers.ts'
import type { Reader } from './reader.ts'
import { readTexts, writeTexts } from './texts.ts'
import { putVarint, type Writer } from './writer.ts'

/** Writes normalised values. */
export function writeValues(writer: Writer, values: readonly JsonValue[]): void {
  const count = values.length
  for (let from = 0; from < count;) {
    const kind = jsonKind(values[from] as JsonValue)
    const to = kind === JsonKind.integer ? endOfIntegers(values, from + 1) : endOfKind(values, kind, from + 1)
    writer.byte(kind)
    writer.varint(to - from - 1)
    writeStretch(writer, kind, values, from, to)
    from = to
  }
}

function endOfKind(values: readonly JsonValue[], kind: number, from: number): number {
  let to = from
  while (to < values.length && jsonKind(values[to] as JsonValue) === kind) to += 1
  return to
}

function endOfIntegers(values: readonly JsonValue[], from: number): number {
  let to = from
  // Fast path: most integers fit in 32 bits and can be recognised without `jsonKind`.
  while (to < values.length && typeof values[to] === 'number' && ((values[to] as number) | 0) === values[to]) to += 1
  const end = endOfKind(values, JsonKind.integer, to)
  return end === to ? to : endOfIntegers(values, end)
}

function writeStretch(writer: Writer, kind: number, values: readonly JsonValue[], from: number, to: number): void {
  if (kind === JsonKind.integer) writeIntegers(writer, values, from, to)
  else if (kind === JsonKind.string && to > from + 1) writeTexts(writer, values.slice(from, to) as string[])
  else {
    for (let i = from; i < to; i += 1) {
      if (kind >= JsonKind.array) writer.byte(kind)
      writeContent(writer, kind, values[i] as JsonValue)
    }
  }
}

/** Equivalent to calling `writeSigned` for each value, but reserves space only once. */
function writeIntegers(writer: Writer, values: readonly JsonValue[], from: number, to: number): void {
  writer.reserve(8 * (to - from))
  const { bytes } = writer
  let at = writer.length
  for (let i = from; i < to; i += 1) {
    const value = values[i] as number
    if ((value << 1) >> 1 !== value) {
      writer.length = at
      writeSigned(writer, value)
      at = writer.length
      continue
    }
    at = putVarint(bytes, at, (value << 1) ^ (value >> 31))
  }
  writer.length = at
}

/**
 * Reads a column of values. Rejects non-canonical encodings.
 * @param count the number of values, which the caller must have checked against the input size.
 */
export function readValues(reader: Reader, count: number): JsonValue[] {
  const values = new Array<JsonValue>(count)
  let before = -1
  for (let from = 0; from < count;) {
    const kind = reader.byte()
    const length = reader.varint() + 1
    if (kind === before) reader.invalid('invalid encoding')
    if (length > count - from) reader.invalid('invalid length')
    readStretch(reader, kind, values, from, from + length)
    before = kind
    from += length
  }
  return values
}

function readStretch(reader: Reader, kind: number, values: JsonValue[], from: number, to: number): void {
  if (kind === JsonKind.string && to > from + 1) {
    const texts = readTexts(reader, to - from, limits.valueBytesMax)
    for (let i = from; i < to; i += 1) values[i] = texts[i - from] as string
    return
  }
  for (let i = from; i < to; i += 1) {
    if (kind >= JsonKind.array && reader.byte() !== kind) reader.invalid('invalid encoding')
    values[i] = readContent(reader, kind)
  }
}
