/**
 * A `Beginning` is the header prefix of a change: its kind, flags, incarnation and actors. It makes up most of a small
 * change and rarely varies for an author, so it is decoded, validated and hashed once, then recognized by its bytes.
 * All documents and connections share the cache, because an entry depends only on those bytes.
 */

import type { ActorId, ActorTable } from '../causality/actor.ts'
import { type HashedStart, hashStart } from '../codec/checksum.ts'
import type { Reader } from '../codec/reader.ts'
import { FAST_PATHS } from '../fast-paths.ts'
import { ACTOR_BYTES_MAX, FORMAT, KIND_CHANGE, readActors, readKind } from '../kernel/frame.ts'
import * as limits from '../limits.ts'
import { explain } from '../platform/platform.ts'
import { BEGINNING_BYTES_MAX, BEGINNINGS_MAX, REQUIRED_FEATURES } from './change-layout.ts'

/** The leading part of a change's header, which consecutive changes of one author usually share. */
export interface Beginning {
  /** The encoded prefix. */
  readonly bytes: Uint8Array
  /** The bytes read as float64 values, starting from the end, for fast comparison. The last two may overlap. */
  readonly groups: readonly number[]
  /** The checksum state after the prefix, so that it need not be hashed again. */
  readonly start: HashedStart
  /** The header's flag bits. */
  readonly flags: number
  /** Identifies one lifetime of the document, from its creation to its deletion. */
  readonly incarnation: string
  /** The actor that made the change. */
  readonly author: ActorId
  /** The actors that the change refers to, starting with its author. */
  readonly actors: readonly ActorId[]
}

const byHash = new Map<number, Beginning>()
let latest: Beginning | undefined

/**
 * Reads a change's header prefix, using the cache. Throws `CORE_DECODE_*`, `CORE_FORMAT_UNSUPPORTED`.
 * @param view a view of the reader's bytes.
 * @param known actors whose ids are already validated.
 */
export function readBeginning(reader: Reader, view: DataView, known?: ActorTable): Beginning {
  const from = reader.at
  if (!matches(latest, view, from, reader.end)) latest = lookUp(reader, view, known)
  reader.at = from + latest.bytes.length
  return latest
}

function matches(beginning: Beginning | undefined, view: DataView, from: number, to: number): beginning is Beginning {
  if (!FAST_PATHS || !beginning) return false
  const { groups, bytes } = beginning
  let at = from + bytes.length
  if (at > to) return false
  const last = groups.length - 1
  for (let i = 0; i < last; i += 1) {
    at -= 8
    if (view.getFloat64(at, true) !== groups[i]) return false
  }
  return view.getFloat64(from, true) === groups[last]
}

function groupsOf(view: DataView, from: number, to: number): number[] {
  const groups: number[] = []
  // 0 and -0 are the only equal floats with different bytes. Store them as NaN, which forces a cache miss.
  for (let at = to; at > from; at -= 8) groups.push(view.getFloat64(Math.max(from, at - 8), true) || NaN)
  return groups
}

function lookUp(reader: Reader, view: DataView, known: ActorTable | undefined): Beginning {
  const from = reader.at
  if (readKind(reader, FORMAT) !== KIND_CHANGE) reader.invalid(explain('unexpected type'))
  const flags = reader.varint()
  if (flags >= REQUIRED_FEATURES) reader.invalid(explain('unknown flags'))
  const namesAt = reader.at
  reader.skip(reader.varint(limits.incarnationBytesMax))
  for (let left = reader.count(18); left > 0; left -= 1) reader.skip(reader.varint(ACTOR_BYTES_MAX))
  const to = reader.at
  const start = hashStart(view, from, to)
  const cached = byHash.get(start.hash)
  if (matches(cached, view, from, to)) return cached

  reader.at = namesAt
  const incarnation = reader.string(limits.incarnationBytesMax)
  const actors = readActors(reader, known)
  const author = actors[0] ?? reader.invalid('invalid encoding')
  const groups = groupsOf(view, from, to)
  const beginning = { bytes: reader.bytes.slice(from, to), groups, start, flags, incarnation, author, actors }
  if (byHash.size === BEGINNINGS_MAX) byHash.clear()
  if (to - from <= BEGINNING_BYTES_MAX) byHash.set(start.hash, beginning)
  return beginning
}

/** Compares by content, because equal header prefixes can be different objects after the cache was cleared. */
export function isSameBeginning(a: Beginning, b: Beginning): boolean {
  return a === b || (a.start.hash === b.start.hash && a.bytes.every((byte, i) => byte === b.bytes[i]))
}
