/** Reads records in JSON: one per line, an array, or a sequence of objects that span several lines. */
import type { JsonValue } from '@joinery/core'
import { isObject } from '@joinery/core/internal'
import { InexactNumberError, parseExactJson } from '@joinery/sync/exact-json'
import { jsonFault } from './json-fault.ts'
import { type Fields, type FileRecord, type RecordShape, refuseLine } from './record.ts'

/** The start and end offsets of a JSON value in the input. */
interface Span {
  readonly from: number
  readonly to: number
}

/** Returns an iterable that parses records on each pass, so that they are not all kept in memory as objects. */
export function jsonRecords(text: string, shape: RecordShape): Iterable<FileRecord> {
  const isArray = text.trimStart().startsWith('[')
  if (!isArray && isJson(firstLine(text))) return { [Symbol.iterator]: () => recordsOf(text, linesOf(text), shape) }
  if (isArray) parseAt(text, { from: 0, to: text.length }, shape)
  return { [Symbol.iterator]: () => recordsOf(text, valuesIn(text, isArray ? 1 : 0), shape) }
}

function firstLine(text: string): string {
  return /\S[^\r\n]*/.exec(text)?.[0] ?? ''
}

function isJson(line: string): boolean {
  try {
    JSON.parse(line)
    return true
  } catch {
    // Not valid JSON.
    return false
  }
}

function* recordsOf(text: string, spans: Iterable<Span>, shape: RecordShape): Generator<FileRecord> {
  const lineAt = lineCounter(text)
  for (const span of spans) {
    const fields = parseAt(text, span, shape)
    const line = lineAt(span.from)
    if (!isObject(fields)) {
      refuseLine(line, `${JSON.stringify(fields).slice(0, 40)} is not a JSON object`, adviceOf(shape))
    }
    if (typeof fields[shape.key] !== 'string') refuseLine(line, missingKey(fields, shape), adviceOf(shape))
    yield { fields, line }
  }
}

/** The error message for a record without a valid key. */
function missingKey(fields: Fields, { key }: RecordShape): string {
  if (fields[key] !== undefined) return `${JSON.stringify(key)} must be a string`
  const list = Object.keys(fields).find((name) => Array.isArray(fields[name]))
  const hint = list === undefined ? '' : `; if ${JSON.stringify(list)} contains the records, pass only that array`
  return `${JSON.stringify(key)} is missing${hint}`
}

function adviceOf({ example }: RecordShape): string {
  return `Expected a record such as ${example}.`
}

/** Parses a span as JSON. If it is invalid, throws a `UsageError` that includes the line number. */
function parseAt(text: string, { from, to }: Span, shape: RecordShape): JsonValue {
  const part = text.slice(from, to)
  try {
    return parseExactJson(part)
  } catch (error) {
    if (error instanceof InexactNumberError) {
      const line = lineCounter(text)(from + part.indexOf(error.digits))
      return refuseLine(line, error.message, 'Put quotes around the number.')
    }
    const fault = jsonFault(part)
    const at = from + fault.at
    const column = at - Math.max(text.lastIndexOf('\n', at - 1), text.lastIndexOf('\r', at - 1))
    return refuseLine(lineCounter(text)(at), `invalid JSON: ${fault.what} at column ${column}`, adviceOf(shape))
  }
}

function* linesOf(text: string): Generator<Span> {
  for (const { 0: line, index } of text.matchAll(/[^\r\n]+/g)) {
    if (line.trim() !== '') yield { from: index, to: index + line.length }
  }
}

/** Yields the span of each value at `depth`: 0 for a sequence of values, 1 for the elements of an array. */
function* valuesIn(text: string, depth: 0 | 1): Generator<Span> {
  let open = 0
  let from = 0
  const tokens = /["[\]{}]|[^\s[\]{}",:]+/g
  for (let match = tokens.exec(text); match !== null; match = tokens.exec(text)) {
    const { 0: token, index } = match
    if (token === '"') tokens.lastIndex = stringEnd(text, index)
    const isClosing = token === '}' || token === ']'
    // Yield an unmatched closing bracket, so that the JSON parser reports the error.
    if (isClosing && open === 0) yield { from: index, to: index + 1 }
    else if (isClosing) open -= 1
    else if (open === depth) from = index
    if (token === '{' || token === '[') open += 1
    else if (open === depth) yield { from, to: tokens.lastIndex }
  }
  // Yield an incomplete last value, so that the JSON parser reports the error.
  if (open > 0) yield { from, to: text.length }
}

/** Returns the offset after the string that starts at `from`. A pattern would use stack space for each escape. */
function stringEnd(text: string, from: number): number {
  for (let at = from + 1; at < text.length; at += text[at] === '\\' ? 2 : 1) {
    if (text[at] === '"') return at + 1
  }
  return text.length
}

/** Returns a function that maps a text offset to a line number. Call it with ascending offsets. */
function lineCounter(text: string): (at: number) => number {
  const ends = /\r\n?|\n/g
  let line = 1
  let end = ends.exec(text)
  return (at) => {
    for (; end !== null && end.index < at; end = ends.exec(text)) line += 1
    return line
  }
}
