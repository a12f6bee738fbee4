/**
 * The subset of MessagePack that Serf agents use: a stream of values without framing. Agents do not distinguish strings
 * from bytes, so both decode as strings. Timestamps and other extension types are not supported.
 */
import { TransportError } from '../nodes/errors.ts'

/** A decoded value. Maps decode to `Map`, so keys such as `__proto__` are safe. */
export type Packed = null | boolean | number | string | readonly Packed[] | ReadonlyMap<Packed, Packed>

/** A value that can be encoded. Numbers must be non-negative integers below 2^32. */
export type Packable = boolean | number | string | readonly Packable[] | { readonly [name: string]: Packable }

/** Maximum nesting depth. Agent responses are only maps of lists of maps. */
const DEPTH_MAX = 8

export function pack(value: Packable): Buffer {
  if (typeof value === 'boolean') return Buffer.of(value ? 0xc3 : 0xc2)
  if (typeof value === 'number') return sized(0xce, value)
  if (typeof value === 'string') {
    const text = Buffer.from(value)
    return Buffer.concat([sized(0xdb, text.length), text])
  }
  if (Array.isArray(value)) return Buffer.concat([sized(0xdd, value.length), ...value.map(pack)])
  const members = Object.entries(value)
  return Buffer.concat([sized(0xdf, members.length), ...members.flatMap(([name, each]) => [pack(name), pack(each)])])
}

/** Encodes a type byte and a four-byte size. Compact forms are not worth it for short, local requests. */
function sized(kind: number, size: number): Buffer {
  const head = Buffer.alloc(5, kind)
  head.writeUInt32BE(size, 1)
  return head
}

/** The header of an encoded value. */
interface Head {
  readonly kind: 'constant' | 'number' | 'text' | 'list' | 'map'
  /** The value of a constant or number; otherwise the number of bytes, elements or pairs that follow. */
  readonly value: null | boolean | number
  /** The offset just after the header. */
  readonly next: number
}

/** Reads the header of the value at `at`; undefined if it has not arrived yet. Throws `TRANSPORT_MALFORMED`. */
function headAt(bytes: Buffer, at: number): Head | undefined {
  const first = bytes[at]
  if (first === undefined) return undefined
  const next = at + 1
  if (first < 0x80) return { kind: 'number', value: first, next }
  if (first < 0x90) return { kind: 'map', value: first & 0x0f, next }
  if (first < 0xa0) return { kind: 'list', value: first & 0x0f, next }
  if (first < 0xc0) return { kind: 'text', value: first & 0x1f, next }
  if (first >= 0xe0) return { kind: 'number', value: first - 0x100, next }
  if (first in constants) return { kind: 'constant', value: constants[first] as null | boolean, next }
  const form = forms[first]
  if (form === undefined) throw new TransportError('TRANSPORT_MALFORMED', `unsupported MessagePack type byte ${first}`)
  const [kind, size, read] = form
  if (bytes.length < next + size) return undefined
  return { kind, value: read(bytes, next), next: next + size }
}

const constants: Readonly<Record<number, null | boolean>> = { 192: null, 194: false, 195: true }

type Form = readonly [kind: Head['kind'], size: number, read: (bytes: Buffer, at: number) => number]

const unsigned = (kind: Head['kind'], size: 1 | 2 | 4): Form => [kind, size, (bytes, at) => bytes.readUIntBE(at, size)]
const signed = (size: 1 | 2 | 4): Form => ['number', size, (bytes, at) => bytes.readIntBE(at, size)]

const forms: Readonly<Record<number, Form>> = {
  196: unsigned('text', 1),
  197: unsigned('text', 2),
  198: unsigned('text', 4),
  202: ['number', 4, (bytes, at) => bytes.readFloatBE(at)],
  203: ['number', 8, (bytes, at) => bytes.readDoubleBE(at)],
  204: unsigned('number', 1),
  205: unsigned('number', 2),
  206: unsigned('number', 4),
  207: ['number', 8, (bytes, at) => Number(bytes.readBigUInt64BE(at))],
  208: signed(1),
  209: signed(2),
  210: signed(4),
  211: ['number', 8, (bytes, at) => Number(bytes.readBigInt64BE(at))],
  217: unsigned('text', 1),
  218: unsigned('text', 2),
  219: unsigned('text', 4),
  220: unsigned('list', 2),
  221: unsigned('list', 4),
  222: unsigned('map', 2),
  223: unsigned('map', 4),
}

export interface UnpackerLimits {
  readonly answerBytesMax: number
  readonly answerValuesMax: number
}

/** Splits a stream into values. An incomplete value is scanned only once, and not decoded until complete. */
export class Unpacker {
  readonly #limits: UnpackerLimits
  /** The bytes received so far for the current, incomplete value. */
  #bytes: Buffer = Buffer.alloc(0)
  /** Unused capacity after `#bytes` in its buffer. */
  #spareBytes = 0
  /** Number of bytes scanned so far. */
  #at = 0
  /** Number of values announced so far in the current response, and how many of them are not scanned yet. */
  #values = 1
  #open = 1

  constructor(limits: UnpackerLimits) {
    this.#limits = limits
  }

  /** Adds a chunk and returns the values that it completes. Throws `TRANSPORT_MALFORMED` or `TRANSPORT_TOO_LARGE`. */
  push(chunk: Buffer): Packed[] {
    this.#append(chunk)
    const values: Packed[] = []
    while (this.#scan()) {
      values.push(valueAt(this.#bytes, 0, DEPTH_MAX).value)
      this.#bytes = this.#bytes.subarray(this.#at)
      this.#at = 0
      this.#values = 1
      this.#open = 1
    }
    return values
  }

  /** Appends a chunk. The buffer grows by doubling, so that a long value is copied only a few times. */
  #append(chunk: Buffer): void {
    const { length } = this.#bytes
    if (length === 0) {
      this.#bytes = chunk
      this.#spareBytes = 0
      return
    }
    if (chunk.length > this.#spareBytes) {
      const room = Buffer.allocUnsafeSlow(2 * (length + chunk.length))
      this.#bytes.copy(room)
      this.#bytes = room.subarray(0, length)
      this.#spareBytes = room.length - length
    }
    const { buffer, byteOffset } = this.#bytes
    this.#bytes = Buffer.from(buffer, byteOffset, length + chunk.length)
    this.#bytes.set(chunk, length)
    this.#spareBytes -= chunk.length
  }

  /** Returns whether the first value is complete. */
  #scan(): boolean {
    while (this.#open > 0) {
      const head = headAt(this.#bytes, this.#at)
      if (head === undefined) return false
      const { kind, next } = head
      const size = Number(head.value)
      const end = kind === 'text' ? next + size : next
      const within = kind === 'list' ? size : kind === 'map' ? 2 * size : 0
      if (end > this.#limits.answerBytesMax) throw tooLarge('bytes')
      if (this.#values + within > this.#limits.answerValuesMax) throw tooLarge('values')
      if (end > this.#bytes.length) return false
      this.#values += within
      this.#open += within - 1
      this.#at = end
    }
    return true
  }
}

function tooLarge(what: string): TransportError {
  return new TransportError('TRANSPORT_TOO_LARGE', `a response from the Serf agent has too many ${what}`)
}

/** Decodes a complete value. */
function valueAt(bytes: Buffer, at: number, depth: number): { readonly value: Packed; readonly next: number } {
  const head = headAt(bytes, at) as Head
  const size = Number(head.value)
  let { next } = head
  if (depth === 0) throw new TransportError('TRANSPORT_MALFORMED', `Serf response nesting exceeds ${DEPTH_MAX} levels`)
  const take = (): Packed => {
    const member = valueAt(bytes, next, depth - 1)
    next = member.next
    return member.value
  }
  switch (head.kind) {
    case 'constant':
    case 'number':
      return { value: head.value, next }
    case 'text':
      return { value: bytes.toString('utf8', next, next + size), next: next + size }
    case 'list': {
      const value = Array.from({ length: size }, take)
      return { value, next }
    }
    case 'map': {
      const value = new Map(Array.from({ length: size }, () => [take(), take()] as const))
      return { value, next }
    }
  }
}
