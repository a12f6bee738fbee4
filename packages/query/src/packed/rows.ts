/**
 * Reads the entries of a packed part. Each entry of a page is usually in a different part, so the time goes into cache
 * misses. This class therefore addresses the packed data by offset, not through the several objects of each column.
 */
import type { JsonValue } from '@joinery/core'
import type { EntryFields } from '../entry.ts'
import { type Column, parseValue } from './column.ts'

/** Per field: offset and width of its value numbers, offset and width of its text ends, and the start of its texts. */
const SLOTS = 5

/** For each field of the entry being read: where its text starts and ends, and its first code unit. */
const starts: number[] = []
const stops: number[] = []
const firsts: number[] = []

export class Rows {
  readonly #fields: readonly string[]
  readonly #layout: readonly number[]
  readonly #bytes: Uint8Array
  readonly #shorts: Uint16Array
  readonly #longs: Uint32Array
  readonly #texts: string

  /** @param buffer the buffer that the columns are views of. */
  constructor(columns: ReadonlyMap<string, Column>, buffer: ArrayBufferLike, texts: string) {
    // Property names are interned, so all parts share these strings.
    const byName = Object.fromEntries(columns)
    this.#fields = Object.keys(byName)
    this.#layout = Object.values(byName).flatMap(({ numbers, values: { ends, from } }) => [
      ...[numbers, ends].flatMap((list) => [list.byteOffset, list.BYTES_PER_ELEMENT]),
      from,
    ])
    this.#bytes = new Uint8Array(buffer)
    this.#shorts = new Uint16Array(buffer, 0, buffer.byteLength >>> 1)
    this.#longs = new Uint32Array(buffer, 0, buffer.byteLength >>> 2)
    this.#texts = texts
  }

  fieldsOf(entry: number): EntryFields {
    this.#locate(entry)
    const fields: Record<string, JsonValue> = {}
    for (let i = 0; i < this.#fields.length; i += 1) {
      if (starts[i] === stops[i]) continue
      const value = parseValue(this.#texts, starts[i] as number, stops[i] as number, firsts[i])
      const field = this.#fields[i] as string
      if (field !== '__proto__') fields[field] = value
      else Object.defineProperty(fields, field, { value, enumerable: true, configurable: true, writable: true })
    }
    return fields
  }

  /** Each loop's reads are independent, so their cache misses overlap. A missing field gets an empty text. */
  #locate(entry: number): void {
    const { length } = this.#fields
    for (let i = 0; i < length; i += 1) stops[i] = this.#read(i * SLOTS, entry)
    for (let i = 0; i < length; i += 1) {
      const number = stops[i] as number
      const from = this.#layout[i * SLOTS + 4] as number
      starts[i] = from + this.#read(i * SLOTS + 2, Math.max(0, number - 1))
      stops[i] = from + this.#read(i * SLOTS + 2, number)
    }
    for (let i = 0; i < length; i += 1) firsts[i] = this.#texts.charCodeAt(starts[i] as number)
  }

  fieldOf(entry: number, field: string): JsonValue | undefined {
    const i = this.#fields.indexOf(field)
    return i < 0 ? undefined : this.#value(entry, i * SLOTS)
  }

  #value(entry: number, slot: number): JsonValue | undefined {
    const number = this.#read(slot, entry)
    if (number === 0) return undefined
    const from = this.#layout[slot + 4] as number
    return parseValue(this.#texts, from + this.#read(slot + 2, number - 1), from + this.#read(slot + 2, number))
  }

  /** Returns item `i` of the list whose offset and width are at `slot`. */
  #read(slot: number, i: number): number {
    const offset = this.#layout[slot] as number
    const width = this.#layout[slot + 1]
    if (width === 1) return this.#bytes[offset + i] as number
    return (width === 2 ? this.#shorts[(offset >>> 1) + i] : this.#longs[(offset >>> 2) + i]) as number
  }
}
