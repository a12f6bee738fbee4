/**
 * Lists a change's individual writes to plain map values, for hosts that forward them to other programs. A separate
 * entry point, so that other applications do not load it.
 */
import { type Dot, dotActor, dotCounter, packDot } from './causality/dot.ts'
import { HybridClock } from './causality/hybrid-clock.ts'
import { Reader } from './codec/reader.ts'
import type { Change } from './document/change.ts'
import { PAST_ACTOR } from './document/history.ts'
import { Decoder } from './kernel/codec.ts'
import { Interval } from './kernel/dots.ts'
import * as $ from './kernel/members.ts'
import { ListOrder, readPart } from './kernel/parts.ts'
import { replicaOfWrite, type Write } from './kernel/registers/writes.ts'
import { readWrites, writesOf } from './kernel/registers/writes-delta.ts'
import { Site } from './kernel/site.ts'
import * as limits from './limits.ts'
import type { KeyWrite } from './types/or-map.ts'
import * as tags from './types/tag-numbers.ts'

/** The effect of a change on one key of one map. */
export interface PlainEffect {
  /** The name of the root field that holds the map. */
  readonly field: string
  readonly key: string
  /** Absent if the change only removed the key. Writes of one change share a dot. */
  readonly write?: KeyWrite
  /** Dots of the writes that the change has removed or overwritten. */
  readonly removed: readonly Dot[]
}

/**
 * Decodes the effects of a change in order, without a document. Throws `CORE_DECODE_*`, including when the change does
 * anything other than write or remove plain values in root-level maps.
 */
export function plainEffects({ bytes, payloadAt, header, actors }: Change): PlainEffect[] {
  // The site is used only for decoding, so give it a placeholder actor that cannot occur in the change.
  const site = new Site({ id: PAST_ACTOR, clock: new HybridClock(() => 0) }, false)
  const indices = actors.map((id) => site.actors.intern(id))
  const reader = new Reader(bytes, payloadAt)
  const author = indices[0] as number
  const from = packDot(author, header.first)
  const claim = new Interval(from, from + header.length - 1)
  const input = new Decoder(reader, site, { actors: indices, claim, time: header.timeMicros, author, ownLast: 0 })
  const effects = readFields(input)
  reader.finish()
  return effects
}

function readFields(input: Decoder): PlainEffect[] {
  const { reader } = input
  const effects: PlainEffect[] = []
  const order = new ListOrder(reader, false)
  for (let left = reader.count(3); left > 0; left -= 1) {
    const field = reader.string(limits.keyBytesMax)
    const tag = reader.byte()
    order.pass(field, tag)
    if (tag !== tags.ormap) reader.invalid('unexpected type')
    for (const effect of readPart(input, { [$.read]: () => readMap(input, field) })) effects.push(effect)
  }
  return effects
}

function readMap(input: Decoder, field: string): PlainEffect[] {
  const delta = readWrites(input)
  if (input.reader.count(4) > 0) input.reader.invalid('unexpected type')
  const { site } = input
  const removed = new Map(delta.removed.map(({ key, dots }) => [key, dots.map((dot) => dotOf(site, dot))]))
  const effects: PlainEffect[] = []
  for (const { key, write } of writesOf(delta)) {
    effects.push({ field, key, write: keyWrite(site, write), removed: removed.get(key) ?? [] })
    removed.delete(key)
  }
  for (const [key, dots] of removed) effects.push({ field, key, removed: dots })
  return effects
}

function keyWrite(site: Site, { value, time, by, dot: packed }: Write): KeyWrite {
  const dot = dotOf(site, packed)
  return { value, timeMicros: time, replica: replicaOfWrite(by, dot.actor), dot }
}

function dotOf(site: Site, packed: number): Dot {
  return { actor: site.actors.id(dotActor(packed)), counter: dotCounter(packed) }
}
