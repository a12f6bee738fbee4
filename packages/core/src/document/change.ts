/**
 * A change: the effects of one `doc.change(...)`, atomic and immutable. Its header can be read without the payload, so
 * that a relay can order, deduplicate and serve changes without decoding their content.
 *
 *     kind  flags  incarnation  actors  first  length  chain check  time  deps
 *     [author]  [message]  [schema version]  [signature]  payload
 */

import type { ActorId, ActorTable } from '../causality/actor.ts'
import { readBlock, writeBlock } from '../codec/blocks.ts'
import { checksum32 } from '../codec/checksum.ts'
import { Reader } from '../codec/reader.ts'
import { isWellFormed, takesMore } from '../codec/utf8.ts'
import { borrowView } from '../codec/words.ts'
import type { Writer } from '../codec/writer.ts'
import { refuse } from '../errors.ts'
import { checkMicros } from '../kernel/registers/writes.ts'
import * as limits from '../limits.ts'
import { AUTHOR, MESSAGE, SCHEMA_VERSION, SIGNATURE } from './change-layout.ts'
import { type ChangeRecord, readRecord } from './change-record.ts'

/** A point in the history of one actor. */
export interface Head {
  readonly actor: ActorId
  readonly counter: number
}

/** Optional metadata that an application can attach to a change. */
export interface ChangeNote {
  /** An application-defined author name or id. */
  readonly author?: string
  readonly message?: string
  /** The version of the application's schema when the change was made. */
  readonly schemaVersion?: number
  /** A signature over the change, added by the signing layer. */
  readonly signature?: Uint8Array
}

export interface ChangeHeader extends ChangeNote {
  /** The document incarnation that the change belongs to. */
  readonly incarnation: string
  readonly actor: ActorId
  /** The change owns its actor's dots `first .. first + length - 1`. */
  readonly first: number
  readonly length: number
  /** The checksum of the actor's previous change; 0 for its first change. */
  readonly previous: number
  /** Microseconds since 1970, from the author's hybrid clock. */
  readonly timeMicros: number
  /** The latest dots that the author had seen, excluding its own previous change. Sorted. */
  readonly deps: readonly Head[]
}

/** A change whose header is decoded and whose payload is not. */
export interface Change {
  readonly bytes: Uint8Array
  readonly header: ChangeHeader
  /** The actors that the payload refers to, indexed by reference number. */
  readonly actors: readonly ActorId[]
  readonly payloadAt: number
  /** The length of the header prefix that the author's next change can share; 0 if the change has metadata. */
  readonly beginning: number
}

/** Throws `CORE_ID_INVALID` if an incarnation name is malformed or too long. */
export function checkIncarnation(name: string): void {
  if (!isWellFormed(name) || takesMore(name, limits.incarnationBytesMax)) {
    refuse('CORE_ID_INVALID', 'invalid incarnation')
  }
}

/** Validates the metadata of a change. Throws `CORE_VALUE_INVALID`, `CORE_LIMIT_EXCEEDED`. */
export function checkNote(note: ChangeNote & { readonly timeMicros?: number }): void {
  const { author, message, schemaVersion, signature, timeMicros } = note
  if (timeMicros !== undefined) checkMicros(timeMicros)
  for (const text of [author, message]) {
    if (text === undefined) continue
    if (!isWellFormed(text)) refuse('CORE_VALUE_INVALID', 'expected a well-formed string')
    if (takesMore(text, limits.noteBytesMax)) noteTooLong()
  }
  if (signature !== undefined && signature.length > limits.noteBytesMax) noteTooLong()
  if (schemaVersion !== undefined && !(Number.isSafeInteger(schemaVersion) && schemaVersion >= 0)) {
    refuse('CORE_VALUE_INVALID', 'invalid schema version')
  }
}

function noteTooLong(): never {
  return refuse('CORE_LIMIT_EXCEEDED', 'limits.noteBytesMax exceeded')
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
  readonly check: number
}

/** Reads the header of a change and leaves the payload alone. Throws `CORE_DECODE_*`, `CORE_FORMAT_UNSUPPORTED`. */
export function readChange(bytes: Uint8Array): CheckedChange {
  return { ...openChange(bytes), check: checksum32(bytes) }
}

/**
 * Like `readChange`, but skips the checksum, which costs more than decoding the header.
 * @param known actors whose ids are already validated.
 */
export function openChange(bytes: Uint8Array, known?: ActorTable): Change {
  const reader = new Reader(bytes)
  const record = readRecord(reader, borrowView(bytes), known)
  const header = readHeader(reader, record)
  const { actors, flags, bytes: shared } = record.beginning
  return { bytes: reader.bytes, header, actors, payloadAt: reader.at, beginning: flags === 0 ? shared.length : 0 }
}

/** Reads the rest of a header after its `ChangeRecord`: the dependencies and the optional metadata. */
export function readHeader(reader: Reader, record: ChangeRecord): ChangeHeader {
  const { beginning, first, length, previous, timeMicros } = record
  const { incarnation, author: actor, actors, flags } = beginning
  if (first === 0 || length === 0 || first + length - 1 > limits.dotCounterMax) reader.invalid('out of range')
  const header = { incarnation, actor, first, length, previous, timeMicros, deps: readDeps(reader, actors) }
  if (flags !== 0) readNote(reader, flags, header)
  return header
}

/** Reads change metadata directly into a header that is not yet shared, which avoids copying the header. */
function readNote(reader: Reader, flags: number, header: Noted): void {
  if (flags & AUTHOR) header.author = reader.string(limits.noteBytesMax)
  if (flags & MESSAGE) header.message = reader.string(limits.noteBytesMax)
  if (flags & SCHEMA_VERSION) header.schemaVersion = reader.varint()
  if (flags & SIGNATURE) header.signature = readBlock(reader, limits.noteBytesMax)
}

type Noted = { -readonly [K in keyof ChangeHeader]: ChangeHeader[K] }

/** Shared by all changes that depend only on their author's previous change. */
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
