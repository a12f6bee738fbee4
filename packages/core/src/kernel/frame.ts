/**
 * The encoding of a standalone value's full state or delta:
 *
 *     kind  tag  actors: count, ids  [context]  payload
 *
 * A delta's context contains only the dots that it adds, never those that its author had seen. Deltas may arrive in any
 * order, and an early one must not make the receiver treat the missing ones as known (Almeida, Shoker, Baquero, "Delta
 * state replicated data types", 2018).
 */
import { type ActorId, type ActorTable, parseActorId } from '../causality/actor.ts'
import { Reader } from '../codec/reader.ts'
import type { Writer } from '../codec/writer.ts'
import { refuse } from '../errors.ts'
import * as limits from '../limits.ts'
import { KIND_BUNDLE, KIND_CHANGE, KIND_DELTA, KIND_SNAPSHOT, KIND_STATE } from './block-layout.ts'
import { Decoder, Encoder, unknownTypes } from './codec.ts'
import type { Encodable, State } from './contract.ts'
import * as $ from './members.ts'
import { SELF, type Site } from './site.ts'

export { KIND_BUNDLE, KIND_CHANGE, KIND_DELTA, KIND_SNAPSHOT, KIND_STATE }

/** The maximum size of an actor id: a replica id, a separator and an epoch. */
export const ACTOR_BYTES_MAX: number = limits.replicaIdBytesMax + 17

/** Reads the first byte, and returns it as in format 1. Throws `CORE_FORMAT_UNSUPPORTED` unless it is 1 or `later`. */
export function readKind(reader: Reader, later?: number): number {
  const kind = reader.byte()
  if (kind >>> 4 !== 1 && kind >>> 4 !== later) refuse('CORE_FORMAT_UNSUPPORTED', `unknown format ${kind >>> 4}`)
  return kindIn(1, kind)
}

/** Returns the first byte of a block. */
export const kindIn = (format: number, kind: number): number => (format << 4) | (kind & 15)

/** Returns the format of an encoded change or snapshot. */
export const blockFormat = (bytes: Uint8Array): number => (bytes[0] as number) >>> 4

export function writeActors(writer: Writer, site: Site, table: readonly number[]): void {
  writer.varint(table.length)
  for (const actor of table) writer.string(site.actors.id(actor))
}

/**
 * Reads a table of actor ids and rejects duplicates.
 * @param known actors whose ids have already been validated.
 */
export function readActors(reader: Reader, known?: ActorTable): readonly ActorId[] {
  const count = reader.count(18)
  const ids: ActorId[] = []
  for (let i = 0; i < count; i += 1) {
    // Actor tables are usually similar. Trying the expected id first avoids decoding and looking up a string.
    const guess = known?.ids[i]
    ids.push(guess !== undefined && reader.takes(guess) ? guess : readActor(reader, known))
  }
  if (count > 1 && new Set(ids).size !== count) reader.invalid('duplicate id')
  return ids
}

function readActor(reader: Reader, known: ActorTable | undefined): ActorId {
  const text = reader.string(ACTOR_BYTES_MAX)
  if (known?.find(text as ActorId) !== undefined) return text as ActorId
  try {
    return parseActorId(text)
  } catch {
    // Rethrow as a decoding error, which includes the byte offset.
    return reader.invalid('invalid actor id')
  }
}

/** Returns the indices of the actors that the state refers to, sorted by actor id. */
export function actorsOf(container: State): number[] {
  const { actors } = container[$.place].site
  const table: number[] = []
  for (let actor = 0; actor < actors.ids.length; actor += 1) if (container[$.refersTo](actor)) table.push(actor)
  return table.length > 1 ? table.sort(actors.compare) : table
}

/** Writes everything before the payload. */
function writeHead(out: Encoder, container: Encodable, kind: number): void {
  out.writer.byte(kind)
  out.writer.byte(container[$.tag])
  writeActors(out.writer, out.site, out.table)
  container[$.writeContext](out, kind === KIND_STATE)
}

export function encodeState(container: Encodable): Uint8Array {
  const { site } = container[$.place]
  site.show()
  const out = new Encoder(site, actorsOf(container))
  writeHead(out, container, KIND_STATE)
  container[$.writeState](out)
  return out.finish()
}

export function encodeDelta(container: Encodable): Uint8Array {
  const { site } = container[$.place]
  const payload = new Encoder(site)
  container[$.writePending](payload)
  const out = new Encoder(site, payload.table)
  writeHead(out, container, KIND_DELTA)
  out.writer.append(payload.writer.bytes, payload.writer.length)
  payload.writer.release()
  site.next()
  return out.finish()
}

export function joinEncoded(container: Encodable, encoded: Uint8Array): void {
  const { site } = container[$.place]
  const reader = new Reader(encoded)
  const kind = readKind(reader)
  if (kind !== KIND_STATE && kind !== KIND_DELTA) reader.invalid('unexpected type')
  if (reader.byte() !== container[$.tag]) reader.invalid('unexpected type')
  site.settle()
  const known = site.actors.ids.length
  try {
    joinBody(container, reader, kind)
  } catch (error) {
    // Drop the actors that the rejected input added, so that a sender cannot fill the table with invalid blocks.
    site.actors.truncate(known)
    throw error
  }
}

function joinBody(container: Encodable, reader: Reader, kind: number): void {
  const { site } = container[$.place]
  const actors = readActors(reader, site.actors).map((id) => site.actors.intern(id))
  const input = new Decoder(reader, site, container[$.readFrame](reader, actors, kind === KIND_STATE))
  const apply = container[$.read](input)
  reader.finish()
  if (input.opaque) unknownTypes()
  container[$.applyRead](input, apply)
  // Later mutations causally follow this block, so they must mark their enclosing keys as present again.
  site.stamp += 1
}

/**
 * Loads an encoded state into a new value. The local actor resumes after its last dot in that state. An outdated state
 * is detected only later, when data is exchanged with other replicas.
 */
export function loadEncoded<C extends Encodable>(container: C, encoded: Uint8Array): C {
  const { site } = container[$.place]
  site.resuming = true
  joinEncoded(container, encoded)
  site.resuming = false
  site.resumeAfter(site.context?.runs(SELF).at(-1) ?? 0)
  return container
}
