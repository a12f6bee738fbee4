/**
 * The dictionary-encoded values of one field in a packed part. Distinct values are stored once, sorted by key, and each
 * entry stores the number of its value. A key range is thus a range of numbers, so the column is its own index.
 */
import type { JsonValue } from '@joinery/core'
import { firstWhere } from '@joinery/core/internal'
import type { Bitset } from '../bitset.ts'
import { compareKeys, type IndexKey, isBefore, isBeyond, isWithin, type KeyRange, keysOf } from '../index-key.ts'
import type { Numbers, PackReader, PackWriter, Texts } from './sections.ts'

/** Marks a string that is stored verbatim. JSON never starts with this character and does not need to escape it. */
const QUOTE = "'"

function textOf(value: JsonValue): string {
  return typeof value === 'string' ? QUOTE + value : JSON.stringify(value)
}

function parsed(text: string): JsonValue {
  return text[0] === QUOTE ? text.slice(1) : (JSON.parse(text) as JsonValue)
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
  readonly #numbers: Numbers
  readonly #values: Texts
  /** Indexes of values whose first key equals that of the previous value. */
  readonly #same: Numbers
  /** Indexes of array values that have more than one key. */
  readonly #multiple: Numbers
  #order: SortedEntries | undefined

  constructor(reader: PackReader) {
    this.#keyed = reader.numbers()[0] ?? 0
    this.#numbers = reader.numbers()
    this.#values = reader.texts()
    this.#same = reader.numbers()
    this.#multiple = reader.numbers()
  }

  /** Returns an entry's value, or undefined if the entry does not have this field. */
  value(entry: number): JsonValue | undefined {
    const number = this.#numbers[entry] as number
    return number === 0 ? undefined : parsed(this.#values.at(number - 1))
  }

  /** The key by which an entry is sorted. */
  keyOf(entry: number): IndexKey | null {
    return this.isKeyed(entry) ? this.#firstKey((this.#numbers[entry] as number) - 1) : null
  }

  isKeyed(entry: number): boolean {
    const number = this.#numbers[entry] as number
    return number > 0 && number <= this.#keyed
  }

  /** Adds every entry that has this field to `into`. */
  collectAll(into: Bitset): void {
    into.addIndexesOf(this.#numbers, 1, this.#values.length + 1)
  }

  collect(range: KeyRange, into: Bitset): void {
    const { min, max } = range
    const from = min === undefined ? 0 : this.#find((key) => isBefore(key, min))
    const to = max === undefined ? this.#keyed : this.#find((key) => !isBeyond(key, max), from)
    if (from < to) {
      const { entries, starts } = this.sorted
      into.addAll(entries.subarray(starts[from], starts[to]))
    }
    for (const value of this.#multiple) {
      if (value >= from && value < to) continue
      if (keysOf(parsed(this.#values.at(value))).some((key) => isWithin(key, range))) {
        into.addIndexesOf(this.#numbers, value + 1, value + 2)
      }
    }
  }

  get sorted(): SortedEntries {
    this.#order ??= this.#sort()
    return this.#order
  }

  /** Finds the first value for which `isLess` is false. It is often near `first`, so this uses galloping search. */
  #find(isLess: (key: IndexKey) => boolean, first = 0): number {
    let [from, to] = [first, this.#keyed]
    for (let step = 1; first > 0 && from + step < to; step *= 2) {
      if (isLess(this.#firstKey(from + step))) from += step + 1
      else to = from + step
    }
    return from + firstWhere(to - from, (i) => !isLess(this.#firstKey(from + i)))
  }

  #firstKey(value: number): IndexKey {
    return keysOf(parsed(this.#values.at(value)))[0] as IndexKey
  }

  /** Sorts the entries by key with a counting sort. Uses plain loops for speed: the first query sorts them all. */
  #sort(): SortedEntries {
    const [keyed, numbers] = [this.#keyed, this.#numbers]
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
