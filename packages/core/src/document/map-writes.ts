/** Reads what a change writes to root maps of plain values, without applying it. */
import type { Actor } from '../causality/actor.ts'
import type { JsonValue } from '../codec/json.ts'
import { Reader } from '../codec/reader.ts'
import { Decoder } from '../kernel/codec.ts'
import * as $ from '../kernel/members.ts'
import { readWrites, writesOf } from '../kernel/registers/writes-delta.ts'
import * as limits from '../limits.ts'
import { PlainMap } from '../map/plain-map.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Change } from './change.ts'
import type { FieldName } from './change-fields.ts'

/** A change's part in one root field. */
export interface MapWrites extends FieldName {
  /** The plain values that it writes. Empty for other types than maps. */
  readonly entries: readonly (readonly [key: string, value: JsonValue])[]
  /** The keys that it removes or overwrites. An actor's first change after loading may repeat earlier removals. */
  readonly removed: readonly string[]
  /** Whether the field is a map, and the change touches no nested container in it. */
  readonly isPlain: boolean
}

const claim = { has: () => true, covers: () => true }

/**
 * Throws `CORE_DECODE_*`. Dots are not validated.
 * @param actor any actor. Nothing is written under it.
 */
export function mapWritesIn({ bytes, payloadAt, actors, header }: Change, actor: Actor): MapWrites[] {
  const { site } = new PlainMap(actor)[$.place]
  const frame = { actors: actors.map((_, i) => i + 1), claim, time: header.timeMicros, ownLast: 0 }
  const root = new Reader(bytes, payloadAt)
  return Array.from({ length: root.count(3) }, () => {
    const [name, tag, reader] = [root.string(limits.keyBytesMax), root.byte(), new Reader(root.view(root.varint()))]
    if (tag !== tags.ormap) return { name, tag, entries: [], removed: [], isPlain: false }
    const delta = readWrites(new Decoder(reader, site, frame))
    const entries = writesOf(delta).map(({ key, write }) => [key, write.value] as const)
    return { name, tag, entries, removed: delta.removed.map(({ key }) => key), isPlain: reader.endsInZeros(1) }
  })
}
