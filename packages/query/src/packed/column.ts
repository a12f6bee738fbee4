/**
 * The dictionary-encoded values of one field in a packed part. Distinct values are stored once, sorted by key, and each
 * entry stores the number of its value. A key range is thus a range of numbers, so the column is its own index.
 */
import type { JsonValue } from '@joinery/core'
import type { Bitset } from '../bitset.ts'
import {
  compareKeys,
  elementKeys,
  type IndexKey,
  isBefore,
  isWithin,
  type KeyRange,
  keysOf,
  sortKeyOf,
} from '../index-key.ts'
import type { Numbers, PackReader, PackWriter, Texts } from './sections.ts'
import { spanOf } from './span.ts'

/** Marks a string that is stored verbatim. JSON never starts with this character and does not need to escape it. */
const QUOTE = "'"
const QUOTE_UNIT = 0x27

function textOf(value: JsonValue): string {
  return typeof value === 'string' ? QUOTE + value : JSON.stringify(value)
}

/** Parses the value that is stored at [`from`, `to`) of `texts`. */
export function parseValue(texts: string, from: number, to: number, first: number = texts.charCodeAt(from)): JsonValue {
  if (first === QUOTE_UNIT) return texts.slice(from + 1, to)
  return wholeNumber(texts, from, to) ?? (JSON.parse(texts.slice(from, to)) as JsonValue)
}

/** Numbers with this many digits are always exact. */
const DIGITS_MAX = 15

/** A fast path for sizes and counts. Returns undefined for anything but a short run of digits. */
function wholeNumber(texts: string, from: number, to: number): number | undefined {
  if (to - from > DIGITS_MAX) return undefined
  let number = 0
  for (let at = from; at < to; at += 1) {
    const digit = texts.charCodeAt(at) - 0x30
    if (digit < 0 || digit > 9) return undefined
    number = 10 * number + digit
  }
  return number
}

function parsed({ all, from, ends }: Texts, i: number): JsonValue {
  return parseValue(all, from + (ends[i] as number), from + (ends[i + 1] as number))
}

interface Distinct {
  readonly text: string
  readonly keys: readonly IndexKey[]
  readonly entries: number[]
}

/** Collects the values of a field, then writes them. */
export class ColumnWriter {
  readonly #values = new Map<string, Distinct>()

  /** Records the value of an entry. Entries must be added in ascending order of their numbers. */
  add(entry: number, value: JsonValue): void {
    const text = textOf(value)
    const known = this.#values.get(text)
    if (known === undefined) this.#values.set(text, { text, keys: keysOf(value), entries: [entry] })
    else known.entries.push(entry)
  }

  /** Writes the column. `count` is the number of entries in the part. */
  write(writer: PackWriter, count: number): void {
    const values = [...this.#values.values()].sort(compareDistinct)
    const numbers = new Array<number>(count).fill(0)
    for (const [i, { entries }] of values.entries()) for (const entry of entries) numbers[entry] = i + 1
    const firstWithout = values.findIndex(({ keys }) => keys.length === 0)
    const isSame = (i: number): boolean => i > 0 && values[i]?.keys[0] === values[i - 1]?.keys[0]
    writer.numbers([firstWithout < 0 ? values.length : firstWithout])
    writer.numbers(numbers)
    writer.texts(values.map(({ text }) => text))
    writer.numbers([...values.keys()].filter((i) => isSame(i) && i !== firstWithout))
    writer.numbers([...values.keys()].filter((i) => (values[i]?.keys.length ?? 0) > 1))
  }
}

/** Compares values by their first keys. Values without a key come last. */
function compareDistinct({ keys: [a], text: textA }: Distinct, { keys: [b], text: textB }: Distinct): number {
  if (a !== undefined && b !== undefined) return compareKeys(a, b) || compareKeys(textA, textB)
  return a === b ? compareKeys(textA, textB) : a === undefined ? 1 : -1
}

/** The entries that have a sort key, ordered by key and then by entry number. */
interface SortedEntries {
  readonly entries: Numbers
  /** The offset in `entries` at which each value's entries start. Values with equal keys share one run. */
  readonly starts: Uint32Array
}

export class Column {
  /** The number of distinct values that have a key. */
  readonly #keyed: number
  /** For each entry, the index of its value plus 1, or 0 if it does not have the field. */
  readonly numbers: Numbers
  readonly values: Texts
  /** Indexes of values whose first key equals that of the previous value. */
  readonly #same: Numbers
  /** Indexes of array values that have more than one key. */
  readonly #multiple: Numbers
  #order: SortedEntries | undefined

  constructor(reader: PackReader) {
    this.#keyed = reader.numbers()[0] ?? 0
    this.numbers = reader.numbers()
    this.values = reader.texts()
    this.#same = reader.numbers()
    this.#multiple = reader.numbers()
  }

  /** The key by which an entry is sorted. */
  keyOf(entry: number): IndexKey | null {
    return this.#isKeyed(entry) ? this.#firstKey((this.numbers[entry] as number) - 1) : null
  }

  #isKeyed(entry: number): boolean {
    const number = this.numbers[entry] as number
    return number > 0 && number <= this.#keyed
  }

  /** Whether every value has exactly one key. */
  get isRegular(): boolean {
    return this.#multiple.length === 0 && this.#keyed === this.values.length
  }

  /** Adds every entry that has this field to `into`, with `offset` added to its number. */
  collectAll(into: Bitset, offset = 0): void {
    into.addIndexesOf(this.numbers, 1, this.values.length + 1, offset)
  }

  collect(range: KeyRange, into: Bitset): void {
    const { from, to } = spanOf(range, this.#keyed, (value) => this.#firstKey(value))
    if (from < to) {
      const { entries, starts } = this.sorted
      into.addAll(entries, starts[from], starts[to])
    }
    this.collectArrays(range, into, 0)
  }

  /** Adds the entries with an array that has a key in the range, although its first key is not. */
  collectArrays(range: KeyRange, into: Bitset, offset: number): void {
    const { min } = range
    if (min === undefined) return
    for (const value of this.#multiple) {
      const keys = elementKeys(parsed(this.values, value) as JsonValue[])
      if (keys.some((key) => isWithin(key, range)) && keys.some((key) => isBefore(key, min))) {
        into.addIndexesOf(this.numbers, value + 1, value + 2, offset)
      }
    }
  }

  get sorted(): SortedEntries {
    this.#order ??= this.sort()
    return this.#order
  }

  #firstKey(value: number): IndexKey {
    return sortKeyOf(parsed(this.values, value)) as IndexKey
  }

  /** Sorts the entries by key with a counting sort. Uses plain loops for speed: the first query sorts them all. */
  sort(): SortedEntries {
    const [keyed, numbers] = [this.#keyed, this.numbers]
    // Values with equal keys share the bucket of the first one.
    const places = new Uint32Array(keyed)
    for (let value = 0; value < keyed; value += 1) places[value] = value
    for (const value of this.#same) places[value] = places[value - 1] as number
    const starts = new Uint32Array(keyed + 1)
    for (let entry = 0; entry < numbers.length; entry += 1) {
      const place = places[(numbers[entry] as number) - 1]
      if (place !== undefined) starts[place + 1]! += 1
    }
    for (let value = 1; value <= keyed; value += 1) starts[value]! += starts[value - 1] as number
    const length = starts[keyed] as number
    const entries = numbers.length < 0x1_0000 ? new Uint16Array(length) : new Uint32Array(length)
    const next = starts.slice()
    for (let entry = 0; entry < numbers.length; entry += 1) {
      const place = places[(numbers[entry] as number) - 1]
      if (place === undefined) continue
      entries[next[place] as number] = entry
      next[place]! += 1
    }
    return { entries, starts }
  }
}
