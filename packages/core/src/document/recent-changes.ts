/**
 * The changes that went through a channel last, as far as later ones can be told from them (`short-bundle.ts`). Each passes here twice per
 * recipient, so objects and buffers are used again.
 */
import type { ActorId } from '../causality/actor.ts'
import { checksumOf, type HashedStart, hashStart } from '../codec/checksum.ts'
import { readUint32 } from '../codec/numbers.ts'
import { Reader } from '../codec/reader.ts'
import { startsWith } from './beginnings.ts'
import { openChange } from './change.ts'
import { BEGINNING_BYTES_MAX, PAYLOAD_BYTES_MAX, REACH_MAX } from './short-bundle-layout.ts'

export { BEGINNING_BYTES_MAX, PAYLOAD_BYTES_MAX, REACH_MAX }

/** What changes begin with: kind, flags, incarnation and actors. */
export interface SharedBeginning {
  readonly bytes: Uint8Array
  readonly start: HashedStart
  readonly author: ActorId
}

export class RecentChange {
  beginning: SharedBeginning
  /** Its place in the channel. */
  number = -1
  first = 0
  length = 0
  previous = 0
  timeMicros = 0
  /** Where its dependencies begin in the bytes that it was read from, and where its payload. */
  depsAt = 0
  payloadAt = 0
  check = 0
  readonly payload: Uint8Array = new Uint8Array(PAYLOAD_BYTES_MAX)
  payloadSize = 0

  constructor(beginning: SharedBeginning) {
    this.beginning = beginning
  }

  /** Takes the change in `from..to`. Throws `CORE_DECODE_*`. @param view of the buffer of the bytes. */
  read(bytes: Uint8Array, from: number, to: number, beginning: SharedBeginning, view: DataView): void {
    const reader = new Reader(bytes, from + beginning.bytes.length, to)
    this.beginning = beginning
    this.first = reader.varint()
    this.length = reader.varint()
    this.previous = readUint32(reader)
    this.timeMicros = reader.varint()
    this.depsAt = reader.at
    skipDeps(reader)
    this.payloadAt = reader.at
    this.check = checksumOf(view, bytes.byteOffset + from, bytes.byteOffset + to, beginning.start)
    const size = reader.remaining
    this.payloadSize = size > PAYLOAD_BYTES_MAX ? 0 : size
    for (let i = 0; i < this.payloadSize; i += 1) this.payload[i] = bytes[this.payloadAt + i] as number
  }

  /** Whether it is the next change of the author of another. */
  follows(last: RecentChange): boolean {
    return this.first === last.first + last.length && this.previous === last.check && this.timeMicros >= last.timeMicros
  }
}

export function skipDeps(reader: Reader): void {
  for (let left = 2 * reader.count(2); left > 0; left -= 1) reader.varint()
}

const NO_VIEW = new DataView(new ArrayBuffer(0))
/** Larger buffers are not kept from being collected. */
const KEPT_BYTES_MAX = 65_536

export class RecentChanges {
  readonly #changes: RecentChange[] = []
  /** The view that the last checksum was made with: successive changes are often in one buffer. */
  #view: DataView = NO_VIEW

  /** The change at a place; undefined where none is kept. */
  at(number: number): RecentChange | undefined {
    const change = this.#changes[number % REACH_MAX]
    return change?.number === number ? change : undefined
  }

  /** The last change of an author before a place. */
  lastOf(author: ActorId, before: number): RecentChange | undefined {
    for (let back = 1; back < REACH_MAX; back += 1) {
      const change = this.at(before - back)
      if (change?.beginning.author === author) return change
    }
    return undefined
  }

  /** The last change before a place that begins like the one in `from..to`. */
  lastLike(bytes: Uint8Array, from: number, to: number, before: number): RecentChange | undefined {
    for (let back = 1; back < REACH_MAX; back += 1) {
      const change = this.at(before - back)
      if (change !== undefined && startsWith(bytes, from, to, change.beginning.bytes)) return change
    }
    return undefined
  }

  /** Keeps the change in `from..to` for those after it. Throws `CORE_DECODE_*`. */
  add(number: number, bytes: Uint8Array, from: number, to: number, beginning: SharedBeginning): RecentChange {
    const place = number % REACH_MAX
    // Without gaps, as arrays with gaps are slower.
    while (this.#changes.length <= place) this.#changes.push(new RecentChange(beginning))
    const change = this.#changes[place] as RecentChange
    change.number = -1
    if (this.#view.buffer !== bytes.buffer) this.#view = new DataView(bytes.buffer)
    change.read(bytes, from, to, beginning, this.#view)
    if (bytes.buffer.byteLength > KEPT_BYTES_MAX) this.#view = NO_VIEW
    change.number = number
    return change
  }

  /** The same for a change that begins like none before. One with a note or many actors is not kept. */
  addFirst(number: number, change: Uint8Array): void {
    const { beginning, header } = openChange(change)
    if (beginning === 0 || beginning > BEGINNING_BYTES_MAX) return
    const bytes = change.slice(0, beginning)
    this.add(number, change, 0, change.length, { bytes, start: hashStart(bytes), author: header.actor })
  }
}
