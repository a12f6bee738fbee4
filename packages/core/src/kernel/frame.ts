/** What all encoded blocks begin with: a kind, and a table of actors. */

import { type ActorId, type ActorTable, parseActorId } from '../causality/actor.ts'
import type { Reader } from '../codec/reader.ts'
import type { Writer } from '../codec/writer.ts'
import { refuse } from '../errors.ts'
import * as limits from '../limits.ts'
import { explain } from '../platform/platform.ts'
import { FORMAT, KIND_BUNDLE, KIND_CHANGE, KIND_DELTA, KIND_SNAPSHOT, KIND_STATE } from './block-layout.ts'
import type { Site } from './site.ts'

export { FORMAT, KIND_BUNDLE, KIND_CHANGE, KIND_DELTA, KIND_SNAPSHOT, KIND_STATE }

/** The maximum size of an actor id: a replica id, a separator and an epoch. */
export const ACTOR_BYTES_MAX: number = limits.replicaIdBytesMax + 17

/** Reads the first byte, and returns it as in format 1. Throws `CORE_FORMAT_UNSUPPORTED` above `formatMax`. */
export function readKind(reader: Reader, formatMax = 1): number {
  const kind = reader.byte()
  const format = kind >>> 4
  if (format < 1 || format > formatMax) refuse('CORE_FORMAT_UNSUPPORTED', explain(`unknown format ${format}`))
  return kindIn(1, kind)
}

/** Returns the first byte of a block. */
export const kindIn = (format: number, kind: number): number => (format << 4) | (kind & 15)

/** Returns the format of an encoded change or snapshot. */
export const blockFormat = (bytes: Uint8Array): number => (bytes[0] as number) >>> 4

/** Whether a block has a kind, in any format that this version reads. */
export function hasKind(bytes: Uint8Array, kind: number): boolean {
  const first = bytes[0] as number
  return kindIn(1, first) === kind && first >= kind && first <= kindIn(FORMAT, kind)
}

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
    return reader.invalid(explain('invalid actor id'))
  }
}
