/**
 * A change: the effects of one `doc.change(...)`, atomic and immutable. Its header can be read without the payload, so
 * that a relay can order, deduplicate and serve changes without decoding their content.
 *
 *     kind  flags  incarnation  actors  first  length  chain check  time  deps
 *     [author]  [message]  [schema version]  [signature]  [stand-in]  payload
 */

import type { ActorId, ActorTable } from '../causality/actor.ts'
import { checkMicros } from '../causality/hybrid-clock.ts'
import { checksumOf } from '../codec/checksum.ts'
import { readBlock, writeBlock } from '../codec/numbers.ts'
import { plainBytes, Reader } from '../codec/reader.ts'
import { checkString, isWellFormed, takesMore } from '../codec/utf8.ts'
import { borrowView } from '../codec/words.ts'
import { putVarint, type Writer } from '../codec/writer.ts'
import { refuse } from '../errors.ts'
import { hasKind, KIND_CHANGE } from '../kernel/frame.ts'
import * as limits from '../limits.ts'
import { explain } from '../platform/platform.ts'
import { type Beginning, readBeginning } from './beginnings.ts'
import { AUTHOR, MESSAGE, SCHEMA_VERSION, SIGNATURE, STAND_IN } from './change-layout.ts'

/** A point in the history of one actor. */
export interface Head {
  /** The actor whose history is meant. */
  readonly actor: ActorId
  /** The last of the actor's counters that is included. */
  readonly counter: number
}

/** Optional metadata that an application can attach to a change. */
export interface ChangeNote {
  /** An application-defined author name or id. */
  readonly author?: string
  /** The description that the author attached to the change, if any. */
  readonly message?: string
  /** The version of the application's schema when the change was made. */
  readonly schemaVersion?: number
  /** A signature over the change, added by the signing layer. */
  readonly signature?: Uint8Array
}

/** The part of a change that says who made it, when, and after which other changes. */
export interface ChangeHeader extends ChangeNote {
  /** The document incarnation that the change belongs to. */
  readonly incarnation: string
  /** The actor that made the change. */
  readonly actor: ActorId
  /** The change owns its actor's dots `first .. first + length - 1`. */
  readonly first: number
  /** The number of counters that the change uses. */
  readonly length: number
  /** The checksum of the actor's previous change; 0 for its first change. */
  readonly previous: number
  /** Microseconds since 1970, from the author's hybrid clock. */
  readonly timeMicros: number
  /** The latest dots that the author had seen, excluding its own previous change. Sorted. */
  readonly deps: readonly Head[]
  /** Set if the change stands in for another actor's change, which ends with this dot and may never arrive. */
  readonly standsFor?: Head
}

/** A change whose header is decoded and whose payload is not. */
export interface Change {
  /** The encoded change. */
  readonly bytes: Uint8Array
  /** The change's author, time and dependencies. */
  readonly header: ChangeHeader
  /** The actors that the payload refers to, indexed by reference number. */
  readonly actors: readonly ActorId[]
  /** The offset of the payload in `bytes`. */
  readonly payloadAt: number
  /** The length of the header prefix that the author's next change can share; 0 if the change has metadata. */
  readonly beginning: number
}

/** Throws `CORE_ID_INVALID` if an incarnation name is malformed or too long. */
export function checkIncarnation(name: string): void {
  if (!isWellFormed(name) || takesMore(name, limits.incarnationBytesMax)) {
    refuse('CORE_ID_INVALID', explain('invalid incarnation'))
  }
}

/** Validates the metadata of a change. Throws `CORE_VALUE_INVALID`, `CORE_LIMIT_EXCEEDED`. */
export function checkNote(note: ChangeNote & { readonly timeMicros?: number }): void {
  const { author, message, schemaVersion, signature, timeMicros } = note
  if (timeMicros !== undefined) checkMicros(timeMicros)
  for (const text of [author, message]) if (text !== undefined) checkString(text, limits.noteBytesMax, 'noteBytesMax')
  if (signature && signature.length > limits.noteBytesMax)
    refuse('CORE_LIMIT_EXCEEDED', explain('limits.noteBytesMax exceeded'))
  if (schemaVersion !== undefined && !(Number.isSafeInteger(schemaVersion) && schemaVersion >= 0)) {
    refuse('CORE_VALUE_INVALID', explain('invalid schema version'))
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

/** A change with its checksum. The same actor's next change carries this checksum as `previous`. */
export interface CheckedChange extends Change {
  /** The checksum of the encoded change. */
  readonly check: number
}

/**
 * A decoded change. Documents and short bundles return and accept records, so that they need not parse and hash
 * a change again. A record is valid only while its `bytes` are unmodified.
 */
export interface ChangeRecord extends CheckedChange {
  /** The decoded header prefix. Treat it as opaque. */
  readonly prefix: Beginning
  /** The byte offsets of the dependencies and of the optional metadata. */
  readonly depsAt: number
  /** The byte offset of the optional metadata. */
  readonly noteAt: number
}

/** The fields that all copies of a change have in common. */
export type Decoded = Omit<ChangeRecord, 'bytes' | 'actors' | 'beginning'>

/** Creates the record for one copy of a change. */
export function withBytes(
  { header, prefix, depsAt, noteAt, payloadAt, check }: Decoded,
  bytes: Uint8Array,
): ChangeRecord {
  const beginning = prefix.flags === 0 ? prefix.bytes.length : 0
  return { bytes, header, actors: prefix.actors, payloadAt, beginning, check, prefix, depsAt, noteAt }
}

/** Returns a record that does not share its buffer. */
export function copyOf(record: ChangeRecord): ChangeRecord {
  return withBytes(record, plainBytes(record.bytes).slice())
}

/** Whether bytes are a change, and not a snapshot or bundle. */
export function isChange(bytes: Uint8Array): boolean {
  return hasKind(bytes, KIND_CHANGE)
}

export function isRecord(change: Uint8Array | ChangeRecord): change is ChangeRecord {
  // Test for bytes first: reading a missing property of a typed array is slow.
  return !ArrayBuffer.isView(change) && change.prefix !== undefined
}

export function bytesOf(change: Uint8Array | ChangeRecord): Uint8Array {
  return isRecord(change) ? change.bytes : change
}

/** Like `readChange`, but returns a record for `applyRecords` or `ShortBundleWriter`. */
export function readChangeRecord(bytes: Uint8Array): ChangeRecord {
  const reader = new Reader(bytes)
  return readRecord(reader.bytes, reader, borrowView(reader.bytes))
}

/** Decodes a change's header but not its payload. Throws `CORE_DECODE_*`, `CORE_FORMAT_UNSUPPORTED`. */
export function readChange(change: Uint8Array): CheckedChange {
  const { bytes, header, actors, payloadAt, beginning, check } = readChangeRecord(change)
  return { bytes, header, actors, payloadAt, beginning, check }
}

/** Like `readChange`, without the checksum. */
export function openChange(change: Uint8Array): Change {
  const { bytes, header, actors, payloadAt, beginning } = readChangeRecord(change)
  return { bytes, header, actors, payloadAt, beginning }
}

/**
 * Decodes a change's header into a record. `reader` reads `bytes` or a copy; `view` covers the reader's buffer.
 * @param known actors whose ids are already validated.
 */
export function readRecord(bytes: Uint8Array, reader: Reader, view: DataView, known?: ActorTable): ChangeRecord {
  if (bytes.length > limits.changeBytesMax) reader.invalid('value out of range')
  const from = reader.at
  const prefix = readBeginning(reader, view, known)
  const first = reader.varint(limits.dotCounterMax)
  const length = reader.varint(limits.dotCounterMax)
  reader.skip(4)
  const previous = view.getUint32(reader.at - 4, true)
  const timeMicros = reader.varint()
  checkDots(reader, first, length)
  const depsAt = reader.at - from
  const header = headerOf(prefix, { first, length, previous, timeMicros }, readDeps(reader, prefix.actors))
  const noteAt = reader.at - from
  if (prefix.flags !== 0) readNote(reader, prefix, header)
  const check = checksumOf(view, from, reader.end, prefix.start)
  return withBytes({ header, prefix, depsAt, noteAt, payloadAt: reader.at - from, check }, bytes)
}

/** The header fields that place a change in its author's history. */
type Link = Pick<ChangeHeader, 'first' | 'length' | 'previous' | 'timeMicros'>

export function headerOf(prefix: Beginning, link: Link, deps: readonly Head[]): ChangeHeader {
  const { first, length, previous, timeMicros } = link
  return { incarnation: prefix.incarnation, actor: prefix.author, first, length, previous, timeMicros, deps }
}

export function checkDots(reader: Reader, first: number, length: number): void {
  if (first === 0 || length === 0 || first + length - 1 > limits.dotCounterMax) reader.invalid('value out of range')
}

/** Writes a header up to its dependencies. */
export function writeLink(writer: Writer, prefix: Beginning, { first, length, previous, timeMicros }: Link): void {
  const size = prefix.bytes.length
  // Reserve room for the prefix, three varints and a checksum.
  writer.reserve(size + 28)
  const { bytes } = writer
  bytes.set(prefix.bytes, writer.length)
  const at = putVarint(bytes, putVarint(bytes, writer.length + size, first), length)
  writer.view().setUint32(at, previous, true)
  writer.length = putVarint(bytes, at + 4, timeMicros)
}

/** Reads change metadata directly into a header that is not yet shared, which avoids copying the header. */
function readNote(reader: Reader, { flags, actors }: Beginning, header: Noted): void {
  if (flags & AUTHOR) header.author = reader.string(limits.noteBytesMax)
  if (flags & MESSAGE) header.message = reader.string(limits.noteBytesMax)
  if (flags & SCHEMA_VERSION) header.schemaVersion = reader.varint()
  if (flags & SIGNATURE) header.signature = readBlock(reader, limits.noteBytesMax)
  if (flags & STAND_IN) {
    header.standsFor = {
      actor: actors[1] ?? reader.invalid('invalid encoding'),
      counter: reader.varint(limits.dotCounterMax) || reader.invalid('value out of range'),
    }
  }
}

type Noted = { -readonly [K in keyof ChangeHeader]: ChangeHeader[K] }

/** Shared by all changes that depend only on their author's previous change. */
export const NO_DEPS: readonly Head[] = []
export const NO_HEADERS: readonly ChangeHeader[] = []

export function readDeps(reader: Reader, actors: readonly ActorId[]): readonly Head[] {
  const count = reader.count(2)
  if (count === 0) return NO_DEPS
  const deps: Head[] = []
  for (let left = count; left > 0; left -= 1) {
    const actor = actors[reader.varint(actors.length - 1)] as ActorId
    const counter = reader.varint(limits.dotCounterMax)
    if (counter === 0 || actor === actors[0]) reader.invalid('value out of range')
    deps.push({ actor, counter })
  }
  return deps
}

/** Last counter of a change. */
export function lastOf({ first, length }: ChangeHeader): number {
  return first + length - 1
}
