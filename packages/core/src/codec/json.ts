/**
 * JSON values in one canonical binary form: object keys ascending by code unit, integers as varints, everything else as
 * doubles. Two values are the same value exactly when their bytes are equal.
 */

import { PLAIN_NODES, SCALAR_NODES, spend } from '../budget.ts'
import { CoreError, refuse } from '../errors.ts'
import * as limits from '../limits.ts'
import * as JsonKind from './json-kinds.ts'
import { located } from './located.ts'
import { readFloat64, readSigned, writeFloat64, writeSigned } from './numbers.ts'
import type { Reader } from './reader.ts'
import { checkString } from './utf8.ts'
import { Writer } from './writer.ts'

/** Any value that JSON can represent. */
export type JsonValue = null | boolean | number | string | readonly JsonValue[] | { readonly [key: string]: JsonValue }

/** Integers below this magnitude are encoded as varints. Larger ones are not safe integers after zigzag encoding. */
const INTEGER_LIMIT = 2 ** 52

function isVarint(value: number): boolean {
  return Number.isInteger(value) && Math.abs(value) < INTEGER_LIMIT
}

/** Returns the `JsonKind` of a normalised value. */
export function jsonKind(value: JsonValue): number {
  switch (typeof value) {
    case 'number':
      return isVarint(value) ? JsonKind.integer : JsonKind.float
    case 'string':
      return JsonKind.string
    case 'boolean':
      return value ? JsonKind.yes : JsonKind.no
    default:
      return value === null ? JsonKind.nil : Array.isArray(value) ? JsonKind.array : JsonKind.object
  }
}

/**
 * Validates a value and converts it to its replicated form: `-0` becomes `0`, undefined properties are omitted, and
 * objects and arrays are copied and frozen, so the caller can keep modifying the original. Throws `CORE_VALUE_INVALID`,
 * with the path of the invalid part, if the value is not JSON.
 */
export function normalizeJson<T>(value: T, depth = 0): T {
  spend(typeof value === 'object' ? PLAIN_NODES : SCALAR_NODES)
  if (typeof value === 'string') {
    spend(0, value.length)
    checkString(value, limits.valueBytesMax, 'valueBytesMax')
    return value
  }
  if (typeof value === 'number') {
    if (!Number.isFinite(value)) refuse('CORE_VALUE_INVALID', `${value} is not JSON`)
    return (value + 0) as T
  }
  if (value === null || typeof value === 'boolean') return value
  return (depth > 0 ? normalizeNested(value, depth) : normalizeWhole(value)) as T
}

/** Applies `normalizeJson` to each value. */
export function normalizeAll<T>(values: readonly T[]): T[] {
  if (values.length === 1) return [normalizeJson(values[0] as T)]
  try {
    return Array.from(values, (value) => normalizeJson(value))
  } catch (error) {
    throw withPath(error, values, -1)
  }
}

function normalizeWhole(value: unknown): JsonValue {
  try {
    const normal = normalizeNested(value, 0)
    checkSize(normal)
    return normal
  } catch (error) {
    throw withPath(error, value, 0)
  }
}

/** Returns the error with the path of the invalid part appended to its message. */
function withPath(error: unknown, value: unknown, depth: number): unknown {
  const { cause: reason = error } = error as Error
  const path = faultIn(value, depth)
  return reason instanceof CoreError && path.length > 0 ? located(reason, path) : error
}

/** Returns the path of the first invalid part of a value. Only called after an error. */
function faultIn(value: unknown, depth: number): (string | number)[] {
  if (typeof value !== 'object' || value === null || depth >= limits.jsonDepthMax) return []
  for (const [step, item] of Array.isArray(value) ? value.entries() : sortedEntries(value)) {
    try {
      normalizeJson(item, depth + 1)
    } catch {
      // This item caused the original error.
      return [step, ...faultIn(item, depth + 1)]
    }
  }
  return []
}

/** Throws if the encoded value exceeds `limits.valueBytesMax`. */
function checkSize(value: JsonValue): void {
  const writer = new Writer(256)
  writeJson(writer, value)
  if (writer.length > limits.valueBytesMax) {
    refuse('CORE_LIMIT_EXCEEDED', 'limits.valueBytesMax exceeded')
  }
}

function normalizeNested(value: unknown, depth: number): JsonValue {
  if (typeof value !== 'object' || value === null) return refuse('CORE_VALUE_INVALID', `${typeof value} is not JSON`)
  if (depth >= limits.jsonDepthMax) refuse('CORE_VALUE_INVALID', 'limits.jsonDepthMax exceeded')
  if (Array.isArray(value)) {
    return Object.freeze(Array.from(value, (item: JsonValue) => normalizeJson(item, depth + 1)))
  }
  if (!isPlain(value)) refuse('CORE_VALUE_INVALID', `${nameOf(value)} is not JSON`)
  const copy = sortedEntries(value).map(([key, item]) => [normalizeJson(key), normalizeJson(item, depth + 1)])
  return Object.freeze(Object.fromEntries(copy))
}

/** Returns an object's entries without the undefined ones, which `JSON.stringify` omits too. */
export const definedEntries = (value: object): [string, JsonValue][] =>
  Object.entries(value).filter(([, item]) => item !== undefined)

/** Like `definedEntries`, in the canonical order of keys. */
export const sortedEntries = (value: object): [string, JsonValue][] =>
  definedEntries(value).sort(([a], [b]) => (a < b ? -1 : 1))

/** Whether an object is plain. Also works across realms (frames, `vm`, Jest), where `Object.prototype` differs. */
export function isPlain(value: unknown): boolean {
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype === null || Object.getPrototypeOf(prototype) === null
}

/** Returns an object's class name, such as `Date` or `Map`, for use in error messages. */
function nameOf(value: object): string {
  const { name } = value.constructor ?? {}
  return typeof name === 'string' && name !== '' ? name : 'a non-plain object'
}

/** Writes a normalised value. */
export function writeJson(writer: Writer, value: JsonValue): void {
  const kind = jsonKind(value)
  writer.byte(kind)
  writeContent(writer, kind, value)
}

/** Writes a value without its kind. */
export function writeContent(writer: Writer, kind: number, value: JsonValue): void {
  switch (kind) {
    case JsonKind.integer:
      writeSigned(writer, value as number)
      break
    case JsonKind.float:
      writeFloat64(writer, value as number)
      break
    case JsonKind.string:
      writer.string(value as string)
      break
    case JsonKind.array:
      writeArray(writer, value as readonly JsonValue[])
      break
    case JsonKind.object:
      writeObject(writer, value as object)
      break
    default:
  }
}

function writeArray(writer: Writer, items: readonly JsonValue[]): void {
  writer.varint(items.length)
  for (const item of items) writeJson(writer, item)
}

function writeObject(writer: Writer, value: object): void {
  // Integer-like keys come first in a JavaScript object, so its own order is not the canonical one.
  const entries = sortedEntries(value)
  writer.varint(entries.length)
  for (const [key, item] of entries) {
    writer.string(key)
    writeJson(writer, item)
  }
}

/** Reads one value. Rejects non-canonical encodings. */
export function readJson(reader: Reader, depth = 0): JsonValue {
  return readContent(reader, reader.byte(), depth)
}

/** Reads a value whose kind byte has already been read. */
export function readContent(reader: Reader, kind: number, depth = 0): JsonValue {
  switch (kind) {
    case JsonKind.nil:
      return null
    case JsonKind.no:
      return false
    case JsonKind.yes:
      return true
    case JsonKind.integer: {
      const value = readSigned(reader)
      if (!isVarint(value)) reader.invalid('invalid encoding')
      return value
    }
    case JsonKind.float: {
      const value = readFloat64(reader)
      if (!Number.isFinite(value) || isVarint(value)) reader.invalid('invalid encoding')
      return value
    }
    case JsonKind.string:
      return reader.string(limits.valueBytesMax)
    case JsonKind.array:
      return readArray(reader, depth)
    case JsonKind.object:
      return readObject(reader, depth)
    default:
      return reader.invalid('unknown type')
  }
}

function readArray(reader: Reader, depth: number): JsonValue {
  if (depth >= limits.jsonDepthMax) reader.invalid('nested too deeply')
  const count = reader.count()
  const items: JsonValue[] = []
  for (let i = 0; i < count; i += 1) items.push(readJson(reader, depth + 1))
  return Object.freeze(items)
}

function readObject(reader: Reader, depth: number): JsonValue {
  if (depth >= limits.jsonDepthMax) reader.invalid('nested too deeply')
  const count = reader.count(2)
  const entries: [string, JsonValue][] = []
  let before: string | undefined
  for (let i = 0; i < count; i += 1) {
    const key = reader.string(limits.valueBytesMax)
    if (before !== undefined && key <= before) reader.invalid('unsorted keys')
    entries.push([key, readJson(reader, depth + 1)])
    before = key
  }
  return Object.freeze(Object.fromEntries(entries))
}
