/**
 * The packed format: a sequence of number and string lists. Numbers are read in place from one buffer, and strings are
 * sliced on demand from one long string. This takes a fifth of the memory of objects and opens without parsing.
 */

/** Numbers from 0 to 2^32 - 1. */
export type Numbers = Uint8Array | Uint16Array | Uint32Array

/** Packed table data. The caller can store it anywhere, but must preserve both fields exactly. */
export interface Packed {
  readonly numbers: Uint8Array
  readonly texts: string
}

/** Increment this whenever the layout changes, or the keys or words that a value yields. */
const FORMAT = 3
/** Lists start at multiples of this many bytes, as `Uint32Array` requires. */
const ALIGNMENT = 4
/** Each list has a header of two 32-bit words: the element size and the element count. */
const HEAD_LENGTH = 2

export class PackWriter {
  readonly #lists: Numbers[] = []
  readonly #texts: string[] = []

  numbers(list: ArrayLike<number>): void {
    let largest = 0
    for (let i = 0; i < list.length; i += 1) largest = Math.max(largest, list[i] as number)
    const sized = largest < 0x100 ? Uint8Array : largest < 0x1_0000 ? Uint16Array : Uint32Array
    this.#lists.push(Uint32Array.of(sized.BYTES_PER_ELEMENT, list.length), new sized(list))
  }

  texts(list: readonly string[]): void {
    const ends = new Uint32Array(list.length + 1)
    for (let i = 0; i < list.length; i += 1) ends[i + 1] = (ends[i] as number) + (list[i] as string).length
    this.numbers(ends)
    this.#texts.push(list.join(''))
  }

  finish(): Packed {
    const texts = this.#texts.join('')
    const head = Uint32Array.of(FORMAT, 0, texts.length)
    const lists = [head, ...this.#lists]
    const bytes = new Uint8Array(lists.reduce((sum, { byteLength }) => sum + aligned(byteLength), 0))
    let at = 0
    for (const { buffer, byteOffset, byteLength } of lists) {
      bytes.set(new Uint8Array(buffer, byteOffset, byteLength), at)
      at += aligned(byteLength)
    }
    new Uint32Array(bytes.buffer)[1] = checksumOf(bytes, texts)
    return { numbers: bytes, texts }
  }
}

function aligned(length: number): number {
  return Math.ceil(length / ALIGNMENT) * ALIGNMENT
}

/** A list of strings stored as slices of one long string. */
export class Texts {
  readonly all: string
  readonly from: number
  readonly ends: Numbers

  constructor(all: string, from: number, ends: Numbers) {
    this.all = all
    this.from = from
    this.ends = ends
  }

  get length(): number {
    return this.ends.length - 1
  }

  /** Returns the string at index `i`, which must be in range. */
  at(i: number): string {
    return this.all.slice(this.from + (this.ends[i] as number), this.from + (this.ends[i + 1] as number))
  }
}

/** Reads lists in the order in which they were written. */
export class PackReader {
  readonly #bytes: Uint8Array
  readonly #texts: string
  #at = 3 * ALIGNMENT
  #textAt = 0

  constructor(bytes: Uint8Array, texts: string) {
    this.#bytes = bytes
    this.#texts = texts
  }

  numbers(): Numbers {
    const { buffer, byteOffset } = this.#bytes
    const [size = 0, length = 0] = new Uint32Array(buffer, byteOffset + this.#at, HEAD_LENGTH)
    const from = byteOffset + this.#at + HEAD_LENGTH * ALIGNMENT
    this.#at += HEAD_LENGTH * ALIGNMENT + aligned(size * length)
    if (size === 1) return new Uint8Array(buffer, from, length)
    return size === 2 ? new Uint16Array(buffer, from, length) : new Uint32Array(buffer, from, length)
  }

  texts(): Texts {
    const ends = this.numbers()
    const from = this.#textAt
    this.#textAt += ends[ends.length - 1] ?? 0
    return new Texts(this.#texts, from, ends)
  }
}

/** Returns a reader, or undefined if the data is damaged or in another format. */
export function openPacked({ numbers, texts }: Packed): PackReader | undefined {
  if (numbers.length < 3 * ALIGNMENT || numbers.length % ALIGNMENT !== 0) return undefined
  // Typed array views require alignment, so copy the bytes if they are unaligned.
  const bytes = numbers.byteOffset % ALIGNMENT === 0 ? numbers : Uint8Array.from(numbers)
  const [format = 0, checksum, length] = new Uint32Array(bytes.buffer, bytes.byteOffset, 3)
  if (format < 1 || format > FORMAT) return undefined
  if (length !== texts.length || checksum !== checksumOf(bytes, texts)) return undefined
  return new PackReader(bytes, texts)
}

/** Earlier formats have the same layout and complete entries, but incomplete indexes. They must be packed again. */
export const isOutdated = ({ numbers }: Packed): boolean => numbers[0] !== FORMAT

const PRIME = 0x0100_0193

/** FNV-1a over everything after the checksum field, in four lanes that the CPU can compute in parallel. */
function checksumOf(bytes: Uint8Array, texts: string): number {
  const words = new Uint32Array(bytes.buffer, bytes.byteOffset, bytes.length / ALIGNMENT)
  let [a, b, c, d] = [1, 2, 3, 4]
  for (let i = 2; i < words.length; i += 4) {
    a = Math.imul(a ^ (words[i] as number), PRIME)
    b = Math.imul(b ^ (words[i + 1] ?? 0), PRIME)
    c = Math.imul(c ^ (words[i + 2] ?? 0), PRIME)
    d = Math.imul(d ^ (words[i + 3] ?? 0), PRIME)
  }
  const whole = texts.length - (texts.length % 4)
  for (let i = 0; i < whole; i += 4) {
    a = Math.imul(a ^ texts.charCodeAt(i), PRIME)
    b = Math.imul(b ^ texts.charCodeAt(i + 1), PRIME)
    c = Math.imul(c ^ texts.charCodeAt(i + 2), PRIME)
    d = Math.imul(d ^ texts.charCodeAt(i + 3), PRIME)
  }
  for (let i = whole; i < texts.length; i += 1) a = Math.imul(a ^ texts.charCodeAt(i), PRIME)
  return [b, c, d].reduce((sum, lane) => Math.imul(sum ^ lane ^ (lane >>> 15), PRIME), a) >>> 0
}
