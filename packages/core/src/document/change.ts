/**
 * A change: the effects of one `doc.change(...)`, atomic and immutable. Its header can be read without the payload, so that a relay can order,
 * deduplicate and serve changes whose content it does not know.
 *
 *     kind  flags  incarnation  actors  first  length  chain check  time  deps
 *     [author]  [message]  [schema version]  [signature]  payload
 */

import type { ActorId, ActorTable } from '../causality/actor.ts'
import type { CausalContext } from '../causality/causal-context.ts'
import { readBlock, writeBlock } from '../codec/blocks.ts'
import { checksum32, type HashedStart, hashStart, NO_START } from '../codec/checksum.ts'
import { readUint32, writeUint32 } from '../codec/numbers.ts'
import { Reader } from '../codec/reader.ts'
import { isWellFormed, takesMore } from '../codec/utf8.ts'
import { putVarint, Writer } from '../codec/writer.ts'
import { refuse } from '../errors.ts'
import { FAST_PATHS } from '../fast-paths.ts'
import { KIND_CHANGE, readActors, readKind, writeActors } from '../kernel/frame.ts'
import { SELF, type Site } from '../kernel/site.ts'
import { checkMicros } from '../kernel/writes.ts'
import * as limits from '../limits.ts'
import { AUTHOR, MESSAGE, REQUIRED_FEATURES, SCHEMA_VERSION, SIGNATURE } from './change-flags.ts'

/** A point in the history of one actor. */
export interface Head {
  readonly actor: ActorId
  readonly counter: number
}

/** What an application may add to a change. */
export interface ChangeNote {
  /** The author, in the terms of the application. */
  readonly author?: string
  readonly message?: string
  /** Version of the application's schema it was made with. */
  readonly schemaVersion?: number
  /** Signature over the change, made by the layer that signs. */
  readonly signature?: Uint8Array
}

export interface ChangeHeader extends ChangeNote {
  /** The incarnation of the document that it belongs to. */
  readonly incarnation: string
  readonly actor: ActorId
  /** It owns the dots `first .. first + length - 1` of its actor. */
  readonly first: number
  readonly length: number
  /** Check over the bytes of its actor's previous change; 0 for the first. */
  readonly previous: number
  /** Microseconds since 1970 by its author's hybrid clock. */
  readonly timeMicros: number
  /** The latest dots that its author had seen, without its own previous change. Sorted. */
  readonly deps: readonly Head[]
}

/** A change that was read up to its payload. */
export interface Change {
  readonly bytes: Uint8Array
  readonly header: ChangeHeader
  /** Actors its payload refers to, in the order of their references. */
  readonly actors: readonly ActorId[]
  readonly payloadAt: number
  /** How many of its first bytes are the same in the next change of its author; 0 for a change with a note. */
  readonly beginning: number
}

/** Refuses an incarnation's name that no change could carry. Throws `CORE_ID_INVALID`. */
export function checkIncarnation(name: string): void {
  if (!isWellFormed(name) || takesMore(name, limits.incarnationBytesMax)) {
    refuse('CORE_ID_INVALID', 'not an incarnation')
  }
}

/** Refuses a note that no change could carry. Throws `CORE_VALUE_INVALID`, `CORE_LIMIT_EXCEEDED`. */
export function checkNote(note: ChangeNote & { readonly timeMicros?: number }): void {
  const { author, message, schemaVersion, signature, timeMicros } = note
  if (timeMicros !== undefined) checkMicros(timeMicros)
  for (const text of [author, message]) {
    if (text === undefined) continue
    if (!isWellFormed(text)) refuse('CORE_VALUE_INVALID', 'not well-formed text')
    if (takesMore(text, limits.noteBytesMax)) noteTooLong()
  }
  if (signature !== undefined && signature.length > limits.noteBytesMax) noteTooLong()
  if (schemaVersion !== undefined && !(Number.isSafeInteger(schemaVersion) && schemaVersion >= 0)) {
    refuse('CORE_VALUE_INVALID', 'not a schema version')
  }
}

function noteTooLong(): never {
  return refuse('CORE_LIMIT_EXCEEDED', 'above limits.noteBytesMax')
}

/** The header of a change after its actors. */
export interface Extent {
  readonly first: number
  readonly length: number
  /** Check over the author's previous change. */
  readonly previous: number
  readonly timeMicros: number
  /** Indices of the other actors whose last dot it follows. */
  readonly heads: readonly number[]
}

/** Room for three integers, a checksum and a count. */
const EXTENT_BYTES_MAX = 40

const NOTHING = new Uint8Array(0)

/** Writes the headers of one document's changes, which nearly always begin with the same bytes. */
export class ChangeEncoder {
  readonly #site: Site
  readonly #incarnation: string
  /** The beginning of the last change without a note, for the actors in `#table`. */
  #beginning: Uint8Array = NOTHING
  /** The beginning of a change that refers only to its author. */
  #own: Uint8Array = NOTHING
  #table: readonly number[] = []
  #startOfOwn = NO_START
  #startOfAny = NO_START
  /** What the change that was written last begins with. */
  start: HashedStart = NO_START

  /** Throws `CORE_ID_INVALID` for a document without an incarnation: its changes could not be loaded. */
  constructor(site: Site, incarnation: string) {
    if (incarnation === '') refuse('CORE_ID_INVALID', 'changed before it has an incarnation')
    this.#site = site
    this.#incarnation = incarnation
  }

  /** Writes a header. @param table actors that the payload and the heads refer to, the author first. */
  write(writer: Writer, table: readonly number[], extent: Extent, note: ChangeNote): void {
    const flags = flagsOf(note)
    this.start = NO_START
    if (!FAST_PATHS || flags !== 0) this.#begin(writer, flags, table)
    else {
      if (!sameNumbers(table, this.#table)) {
        this.#beginning = this.#beginningFor(table)
        this.#startOfAny = hashStart(this.#beginning)
        this.#table = [...table]
      }
      this.start = this.#startOfAny
      writer.append(this.#beginning)
    }
    writer.varint(extent.first)
    writer.varint(extent.length)
    writeUint32(writer, extent.previous)
    writer.varint(extent.timeMicros)
    writer.varint(extent.heads.length)
    for (const actor of extent.heads) {
      writer.varint(table.indexOf(actor))
      writer.varint((this.#site.context as CausalContext).prefix(actor))
    }
    if (flags !== 0) writeNote(writer, note)
  }

  /** Writes the header of a change that follows only changes of its author and refers to no other actor, as most do. */
  writeNext(writer: Writer, first: number, length: number, previous: number, timeMicros: number): void {
    if (this.#own.length === 0) {
      this.#own = this.#beginningFor([SELF])
      this.#startOfOwn = hashStart(this.#own)
    }
    this.start = this.#startOfOwn
    const beginning = this.#own
    const size = beginning.length
    writer.reserve(size + EXTENT_BYTES_MAX)
    const { bytes } = writer
    let at = writer.length
    for (let i = 0; i < size; i += 1) bytes[at + i] = beginning[i] as number
    at = putVarint(bytes, putVarint(bytes, at + size, first), length)
    bytes[at] = previous
    bytes[at + 1] = previous >>> 8
    bytes[at + 2] = previous >>> 16
    bytes[at + 3] = previous >>> 24
    at = putVarint(bytes, at + 4, timeMicros)
    bytes[at] = 0
    writer.length = at + 1
  }

  #beginningFor(table: readonly number[]): Uint8Array {
    const writer = Writer.take()
    this.#begin(writer, 0, table)
    const bytes = writer.finish()
    writer.release()
    return bytes
  }

  #begin(writer: Writer, flags: number, table: readonly number[]): void {
    writer.byte(KIND_CHANGE)
    writer.varint(flags)
    writer.string(this.#incarnation)
    writeActors(writer, this.#site, table)
  }
}

export function flagsOf({ author, message, schemaVersion, signature }: ChangeNote): number {
  return (
    (author === undefined ? 0 : AUTHOR) |
    (message === undefined ? 0 : MESSAGE) |
    (schemaVersion === undefined ? 0 : SCHEMA_VERSION) |
    (signature === undefined ? 0 : SIGNATURE)
  )
}

export function writeNote(writer: Writer, { author, message, schemaVersion, signature }: ChangeNote): void {
  if (author !== undefined) writer.string(author)
  if (message !== undefined) writer.string(message)
  if (schemaVersion !== undefined) writer.varint(schemaVersion)
  if (signature !== undefined) writeBlock(writer, signature)
}

function sameNumbers(a: readonly number[], b: readonly number[]): boolean {
  if (a.length !== b.length) return false
  for (let i = 0; i < a.length; i += 1) if (a[i] !== b[i]) return false
  return true
}

/** A change with its checksum, which the next change of its actor contains. */
export interface CheckedChange extends Change {
  readonly check: number
}

/** Reads the header of a change and leaves the payload alone. Throws `CORE_DECODE_*`, `CORE_FORMAT_UNSUPPORTED`. */
export function readChange(bytes: Uint8Array): CheckedChange {
  return { ...openChange(bytes), check: checksum32(bytes) }
}

/**
 * The same without the checksum, which costs more than the header.
 * @param known actors whose ids were checked before.
 */
export function openChange(bytes: Uint8Array, known?: ActorTable): Change {
  const reader = new Reader(bytes)
  if (bytes.length > limits.changeBytesMax) reader.invalid('out of range')
  if (readKind(reader) !== KIND_CHANGE) reader.invalid('another kind')
  const flags = reader.varint()
  if (flags >= REQUIRED_FEATURES) reader.invalid('unknown features')
  const incarnation = reader.string(limits.incarnationBytesMax)
  const actors = readActors(reader, known)
  const actor = actors[0] ?? reader.invalid('not canonical')
  const beginning = flags === 0 ? reader.at : 0
  const header = readExtent(reader, incarnation, actor, actors)
  if (flags !== 0) readNote(reader, flags, header)
  return { bytes: reader.bytes, header, actors, payloadAt: reader.at, beginning }
}

/** Reads a change from the end of its beginning up to its note, and answers the header. */
export function readExtent(reader: Reader, incarnation: string, actor: ActorId, actors: readonly ActorId[]): Noted {
  const first = reader.varint(limits.dotCounterMax)
  const length = reader.varint(limits.dotCounterMax)
  if (first === 0 || length === 0 || first + length - 1 > limits.dotCounterMax) reader.invalid('out of range')
  const previous = readUint32(reader)
  return { incarnation, actor, first, length, previous, timeMicros: reader.varint(), deps: readDeps(reader, actors) }
}

/** Reads a note into a header that is still private, as a copy would cost more than reading it. */
function readNote(reader: Reader, flags: number, header: Noted): void {
  if (flags & AUTHOR) header.author = reader.string(limits.noteBytesMax)
  if (flags & MESSAGE) header.message = reader.string(limits.noteBytesMax)
  if (flags & SCHEMA_VERSION) header.schemaVersion = reader.varint()
  if (flags & SIGNATURE) header.signature = readBlock(reader, limits.noteBytesMax)
}

type Noted = { -readonly [K in keyof ChangeHeader]: ChangeHeader[K] }

/** Shared by all changes that follow only the previous one of their author. */
export const NO_DEPS: readonly Head[] = []
export const NO_HEADERS: readonly ChangeHeader[] = []

function readDeps(reader: Reader, actors: readonly ActorId[]): readonly Head[] {
  const count = reader.count(2)
  if (count === 0) return NO_DEPS
  const deps: Head[] = []
  for (let left = count; left > 0; left -= 1) {
    const actor = actors[reader.varint(actors.length - 1)] as ActorId
    const counter = reader.varint(limits.dotCounterMax)
    if (counter === 0 || actor === actors[0]) reader.invalid('out of range')
    deps.push({ actor, counter })
  }
  return deps
}

/** Last counter of a change. */
export function lastOf({ first, length }: ChangeHeader): number {
  return first + length - 1
}
