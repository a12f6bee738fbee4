/**
 * A journal of changes as numbered records. Each record spans one or more values in the key-value backend:
 *
 *     NAME.7.0   1:part:2:9f3c01aa:[{"type":"head", …        format, kind, number of values, checksum, then the text
 *     NAME.7.1   …}]                                         the rest of the text
 *
 * Records are written one at a time, so only the last can be incomplete. In that case it was never acknowledged, and
 * the next record overwrites it. Periodically, a `whole` record stores all data and earlier records are removed.
 */

import { fnv1a } from '@joinery/core/internal'
import { DamagedStoreError, StoreError } from '@joinery/sync'
import { type Change, decodeChanges, encodeChanges } from './change.ts'
import type { KeyValueLimits } from './limits.ts'

/** The journal format version. Every layout change needs a new number and an entry here. 1: initial format. */
const FORMAT = '1'

/** The last characters of every complete record. */
const END = '}]'

/** Marks a record that was fully written but later corrupted. */
const DAMAGED = 'damaged'

interface Stored {
  readonly sequence: number
  readonly isWhole: boolean
  readonly text: string
}

export interface JournalOptions {
  readonly values: KeyValues
  readonly name: string
  readonly limits: KeyValueLimits
}

/** A result that may be returned directly or as a promise. */
type Answer<T> = T | Promise<T>

/** The storage backend that the application provides. Keys and values are ASCII, and keys never contain `/`. */
export interface KeyValues {
  /** Reads a value. Called only with keys that `list` has returned. */
  get(key: string): Answer<string | null | undefined>
  /** Writes a value. Must resolve only once the value is durable. Need not be atomic. */
  put(key: string, value: string): Answer<unknown>
  /** Lists the keys. May omit those that do not start with the store's name. */
  list(): Answer<Iterable<string>>
  /** Deletes a key and its value. */
  remove(key: string): Answer<unknown>
}

export class Journal {
  readonly #options: JournalOptions
  /** Whether the newest record was damaged. Unlike an incomplete record, it may have been acknowledged. */
  hasLostLast = false
  #next = 1
  /** The count and total length of the records since the last `whole` record, and that record's length. */
  #records = 0
  #length = 0
  #wholeLength = 0

  constructor(options: JournalOptions) {
    this.#options = options
  }

  /** Returns all changes, oldest first, or none for a new store. Throws `STORE_FORMAT`. */
  async read(): Promise<readonly Change[]> {
    const found = await this.#keys()
    const keys = new Set(found.map(({ key }) => key))
    const newestFirst = [...new Set(found.map(({ sequence }) => sequence))].sort((a, b) => b - a)
    const read = await Promise.all(newestFirst.map((sequence) => this.#record(sequence, keys)))
    this.hasLostLast = read[0] === DAMAGED
    const records = read.map((record) => (record === DAMAGED ? undefined : record))
    if (records[0] === undefined) records.shift()
    // The store is new: it is empty, or has only an unreadable first record.
    if (records.length === 0 && (newestFirst[0] ?? 1) === 1) return []
    const end = records.findIndex((record) => record?.isWhole)
    const needed = records.slice(0, end + 1).filter((record) => record !== undefined)
    const [last, first] = [needed[0], needed.at(-1)]
    if (last === undefined || first === undefined || last.sequence - first.sequence !== end || needed.length <= end) {
      throw new DamagedStoreError('STORE_FORMAT', 'the store is damaged: a record is missing')
    }
    this.#next = last.sequence + 1
    this.#records = end
    this.#wholeLength = first.text.length
    this.#length = needed.reduce((sum, { text }) => sum + text.length, -first.text.length)
    return needed.reverse().flatMap(({ text }) => decodeChanges(text))
  }

  /** Resolves when the changes are stored. If the write fails, the next record overwrites the partial one. */
  async append(changes: Iterable<Change>): Promise<void> {
    this.#length += await this.#write('part', encodeChanges(changes))
    this.#records += 1
  }

  /** Whether the journal has grown enough that a rewrite would save space or loading time. */
  get isLong(): boolean {
    const { journalRecordsMax, journalLengthMin } = this.#options.limits
    return this.#records >= journalRecordsMax || this.#length > Math.max(journalLengthMin, this.#wholeLength)
  }

  /** Writes all data as one `whole` record and removes the earlier records. */
  async rewrite(changes: Iterable<Change>): Promise<void> {
    // Reset first, so that a failed rewrite (on a full disk, say) is not retried until the journal grows again.
    this.#length = 0
    this.#records = 0
    const sequence = this.#next
    this.#wholeLength = await this.#write('whole', encodeChanges(changes))
    for (const { key, sequence: found } of await this.#keys()) {
      if (found < sequence) await this.#options.values.remove(key)
    }
  }

  async #write(kind: 'part' | 'whole', text: string): Promise<number> {
    const { values, limits } = this.#options
    const { valueLengthMax } = limits
    const count = Math.ceil(text.length / valueLengthMax)
    const head = `${FORMAT}:${kind}:${count}:${checksum(text)}:`
    for (let i = 0; i < count; i += 1) {
      const part = text.slice(i * valueLengthMax, (i + 1) * valueLengthMax)
      await values.put(this.#key(this.#next, i), i === 0 ? head + part : part)
    }
    this.#next += 1
    return text.length
  }

  #key(sequence: number, part: number): string {
    return `${this.#options.name}.${sequence}.${part}`
  }

  /** Returns the journal's keys, ignoring any others that the application has stored. */
  async #keys(): Promise<{ readonly key: string; readonly sequence: number }[]> {
    const { values, name } = this.#options
    return [...(await values.list())].flatMap((key) => {
      const found = key.startsWith(`${name}.`) ? /^(\d+)\.\d+$/.exec(key.slice(name.length + 1)) : null
      return found === null ? [] : [{ key, sequence: Number(found[1]) }]
    })
  }

  /** Reads a record. Returns undefined if it is incomplete. */
  async #record(sequence: number, keys: ReadonlySet<string>): Promise<Stored | typeof DAMAGED | undefined> {
    const read = async (part: number): Promise<string> => {
      const key = this.#key(sequence, part)
      return (keys.has(key) ? await this.#options.values.get(key) : undefined) ?? ''
    }
    const start = await read(0)
    const [head, format, kind, count, sum] = /^(\d+):(\w+):(\d+):(\w+):/.exec(start) ?? []
    if (head === undefined) return /^[\w:]*$/.test(start) ? undefined : DAMAGED
    if (format !== FORMAT) {
      throw new StoreError('STORE_FORMAT', `the store has format ${format}, this version reads format ${FORMAT}`)
    }
    const rest = await Promise.all(
      Array.from({ length: Math.min(Number(count), keys.size) - 1 }, (_, i) => read(i + 1)),
    )
    const text = start.slice(head.length) + rest.join('')
    if (checksum(text) === sum) return { sequence, isWhole: kind === 'whole', text }
    // If the terminator is present, or is the only corrupt part, the record was fully written and damaged later.
    return text.endsWith(END) || checksum(text.slice(0, -END.length) + END) === sum ? DAMAGED : undefined
  }
}

/** 32-bit FNV-1a. Detects accidental corruption, such as a mix of values from two write attempts. */
function checksum(text: string): string {
  return fnv1a(text).toString(16)
}
