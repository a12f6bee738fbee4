/**
 * A snapshot is the whole document without its history, in canonical form: equal versions have identical bytes.
 * Its format is the highest among the changes that it includes, so it does not depend on the release that writes it.
 *
 *     kind  flags  checksum  incarnation  actors  per actor: counter, chain check, [reserved]  time  heads  root
 */

import type { ActorId, ActorTable } from '../causality/actor.ts'
import { DotPrefixes } from '../causality/dot-prefixes.ts'
import { VersionVector } from '../causality/version-vector.ts'
import { checksum32 } from '../codec/checksum.ts'
import { readUint32, writeUint32 } from '../codec/numbers.ts'
import { Reader } from '../codec/reader.ts'
import { viewOf } from '../codec/words.ts'
import { Writer } from '../codec/writer.ts'
import { refuse } from '../errors.ts'
import { Decoder, Encoder } from '../kernel/codec.ts'
import type { Container } from '../kernel/container.ts'
import type { Apply, State } from '../kernel/contract.ts'
import { actorsOf } from '../kernel/contract.ts'
import {
  blockFormat,
  FORMAT,
  hasKind,
  KIND_SNAPSHOT,
  kindIn,
  readActors,
  readKind,
  writeActors,
} from '../kernel/frame.ts'
import * as $ from '../kernel/members.ts'
import { SELF, type Site } from '../kernel/site.ts'
import * as limits from '../limits.ts'
import { explain } from '../platform/platform.ts'
import type { Head } from './change.ts'
import { type FieldName, readFieldNames } from './change-fields.ts'
import { awaitedIn, type PastState } from './past.ts'

/** The flag of a snapshot that has stand-ins for changes which it lacks. */
const AWAITS = 1

/** Whether bytes are a snapshot, and not a change or bundle. */
export function isSnapshot(bytes: Uint8Array): boolean {
  return hasKind(bytes, KIND_SNAPSHOT)
}

export interface Snapshot extends PastState {
  readonly incarnation: string
  /** The local actor index for each actor reference in the snapshot. */
  readonly actors: readonly number[]
  /** Positioned at the encoded root container. */
  readonly reader: Reader
}

/**
 * Encodes a snapshot. Throws `CORE_PRECONDITION_FAILED` inside a change, when the content is ahead of the version.
 * @param bytes the expected size, for preallocation: growing the buffer costs more than the encoding.
 */
export function encodeSnapshot(root: State, incarnation: string, past: PastState, bytes = 0): Uint8Array {
  const { site } = root[$.place]
  if (site.open) refuse('CORE_PRECONDITION_FAILED', explain('cannot snapshot inside doc.change()'))
  const awaited = awaitedIn(past)
  const table = actorsOf(root, awaited)
  const writer = new Writer(1024 + bytes + (bytes >> 3))
  const out = new Encoder(site, table, writer)
  writer.byte(kindIn(site.format, KIND_SNAPSHOT))
  writer.varint(awaited.size > 0 ? AWAITS : 0)
  const checkAt = writer.length
  writeUint32(writer, 0)
  writer.string(incarnation)
  writeActors(writer, site, table)
  for (const actor of table) {
    writer.varint(past.context.prefix(actor))
    writeUint32(writer, past.checks[actor] ?? 0)
    if (awaited.size > 0) writer.varint(awaited.get(actor) ?? 0)
  }
  writer.varint(past.timeMicros)
  const heads = table.filter((actor) => past.heads.has(actor))
  writer.varint(heads.length)
  for (const actor of heads) out.actor(actor)
  root[$.writeState](out)
  const snapshot = writer.finish()
  viewOf(snapshot).setUint32(checkAt, checksum32(snapshot.subarray(checkAt + 4)), true)
  return snapshot
}

/**
 * Decodes the root. Returns a function that merges it, and whether unknown types were skipped. Throws `CORE_DECODE_*`.
 * @param lazy whether large parts may be decoded on first use.
 */
export function readRoot(
  root: Container,
  { actors, context, reserved, reader }: Snapshot,
  lazy = false,
): [Apply, boolean] {
  const { site } = root[$.place]
  const ownLast = site.resuming ? Math.max(context.prefix(SELF), reserved?.prefix(SELF) ?? 0) : site.last
  const input = new Decoder(reader, site, {
    actors,
    context,
    claim: context,
    reserved,
    ownLast,
    lazy,
    format: blockFormat(reader.bytes),
  })
  const apply = root[$.read](input)
  reader.finish()
  return [apply, input.opaque]
}

/** The part of a snapshot that precedes the root container. */
interface Preamble {
  readonly incarnation: string
  readonly ids: readonly ActorId[]
  /** Last counter of each actor. */
  readonly counters: readonly number[]
  readonly checks: readonly number[]
  /** The last reserved counter of each actor, or 0. Empty if there are none. */
  readonly awaited: readonly number[]
  readonly timeMicros: number
  /** The actors whose last dot is a head, as indices into `ids`. */
  readonly heads: readonly number[]
  /** Positioned at the encoded root container. */
  readonly reader: Reader
}

export function readPreamble(bytes: Uint8Array, known?: ActorTable): Preamble {
  const reader = new Reader(bytes)
  if (readKind(reader, FORMAT) !== KIND_SNAPSHOT) reader.invalid(explain('unexpected type'))
  const flags = reader.varint()
  if (flags > AWAITS) reader.invalid(explain('unknown flags'))
  const check = readUint32(reader)
  if (checksum32(bytes.subarray(reader.at)) !== check) reader.invalid(explain('damaged snapshot'))
  const incarnation = reader.string(limits.incarnationBytesMax)
  const ids = readActors(reader, known)
  const counters: number[] = []
  const checks: number[] = []
  const awaited: number[] = []
  for (let i = 0; i < ids.length; i += 1) {
    counters.push(reader.varint(limits.dotCounterMax))
    checks.push(readUint32(reader))
    if (flags === AWAITS) awaited.push(reader.varint(limits.dotCounterMax))
  }
  const timeMicros = reader.varint()
  const heads: number[] = []
  for (let count = reader.count(); count > 0; count -= 1) {
    const head = reader.varint(ids.length - 1)
    if (counters[head] === 0) reader.invalid('value out of range')
    heads.push(head)
  }
  return { incarnation, ids, counters, checks, awaited, timeMicros, heads, reader }
}

/** Reads the snapshot's header. Throws `CORE_DECODE_*`, `CORE_FORMAT_UNSUPPORTED`, `CORE_TIME_AHEAD`. */
export function readSnapshot(bytes: Uint8Array, site: Site): Snapshot {
  const read = readPreamble(bytes, site.actors)
  const actors = read.ids.map((id) => site.actors.intern(id))
  const context = new DotPrefixes()
  const reserved = read.awaited.length > 0 ? new DotPrefixes() : undefined
  const checks: number[] = []
  for (const [i, actor] of actors.entries()) {
    context.advance(actor, read.counters[i] as number)
    reserved?.advance(actor, read.awaited[i] as number)
    checks[actor] = read.checks[i] as number
  }
  const heads = new Set(read.heads.map((head) => actors[head] as number))
  return { ...read, actors, context, reserved, checks, heads, timeMicros: site.believed(read.timeMicros) }
}

/** Returns the last dots of the changes that a snapshot lacks, but has stand-ins for. Throws `CORE_DECODE_*`. */
export function reservedIn(snapshot: Uint8Array): Head[] {
  if (snapshot[1] !== AWAITS) return []
  const { ids, awaited } = readPreamble(snapshot)
  return ids.map((actor, i) => ({ actor, counter: awaited[i] as number }))
}

/** Snapshot metadata that can be read without decoding the content. */
export interface SnapshotHead {
  /** Identifies one lifetime of the document. A document that is deleted and created again has a new incarnation. */
  readonly incarnation: string
  /** The changes that the snapshot includes. */
  readonly version: VersionVector
  /** The root fields that are not empty. */
  readonly fields: readonly FieldName[]
  /** The time of the latest change, in microseconds. */
  readonly timeMicros: number
}

/** Reads metadata in O(actors + fields), plus a full checksum. Throws `CORE_DECODE_*`, `CORE_FORMAT_UNSUPPORTED`. */
export function openSnapshot(bytes: Uint8Array): SnapshotHead {
  const { incarnation, ids, counters, timeMicros, reader } = readPreamble(bytes)
  const version = new VersionVector(ids.map((id, i) => [id, counters[i] as number]))
  return { incarnation, version, fields: readFieldNames(reader), timeMicros }
}
