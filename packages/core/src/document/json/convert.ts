/**
 * Turns a plain string, array or object into a container at the first edit inside it. The content gets the dots of a
 * *derived actor*, which is named after the write of the plain value and makes no changes. Replicas that convert the
 * same write therefore give its content the same dots, and their edits merge.
 */

import { type ActorId, actorId } from '../../causality/actor.ts'
import { dotActor, packDot } from '../../causality/dot.ts'
import { checksum32 } from '../../codec/checksum.ts'
import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { isArray, isScalar } from '../../codec/json-shapes.ts'
import { encodeUtf8 } from '../../codec/utf8.ts'
import { canonicalText } from '../../codec/value-key.ts'
import { addressOf } from '../../kernel/addresses.ts'
import { type Container, noteInverse, unrecorded } from '../../kernel/container.ts'
import { derivedReplica } from '../../kernel/derived.ts'
import { Nested } from '../../kernel/lists/items.ts'
import { addOriginal } from '../../kernel/lists/originals.ts'
import * as $ from '../../kernel/members.ts'
import type { Write } from '../../kernel/registers/writes.ts'
import type { Spec } from '../../kernel/spec.ts'
import { hiddenChild } from '../../revocable/hidden-undo.ts'
import type { OrMap } from '../../types/or-map.ts'
import type { Rga } from '../../types/rga.ts'
import * as tags from '../../types/tag-numbers.ts'
import type { Text } from '../../types/text.ts'

/** Replaces the plain value under a key by a container of the type `spec`, which must fit the value. */
export function convertMember<C extends Container>(map: OrMap, key: string, spec: Spec<C>): C {
  const value = map.getLww(key) as JsonValue
  const actor = derivedActor(map, key)
  // Undo writes the plain value anew. Others may still be editing the container that it has hidden.
  const hidden = map[hiddenChild](key, spec.tag) as C | undefined
  const returning = hidden && isSameJson(hidden.toJSON(), value) ? hidden : undefined
  const made = returning ?? map.open(key, spec)
  map.remove(key)
  // Drop the content of a container that had lost to the plain value.
  if (!returning) map.open(key, spec)
  unrecorded(map, () => {
    made[$.touch]()
    if (!returning) fill(made, value, packDot(map[$.place].site.actors.intern(actor), 1))
  })
  // The value existed before. Undo therefore always reverts the edits in it, and hides only an unchanged container.
  noteInverse(map, 'disappear', key, spec.tag, true, value)
  return made
}

/** Whether the plain value under a key has been converted in `later`, a container of another replica or version. */
export function isConvertedIn(later: Container, map: OrMap, key: string): boolean {
  const { actors, derived } = later[$.place].site
  return derived?.has(actors.find(derivedActor(map, key)) ?? -1) === true
}

/** Returns the index in a list of the element that had `index` in the converted array, unless it is gone. */
export function convertedIndex(list: Rga, index: number): number | undefined {
  const sequence = list[$.sequence]
  const { spans, ids } = sequence.inspect().tree
  return sequence
    .actors()
    .filter((actor) => list[$.place].site.isDerived(actor))
    .map((actor) => list[$.shownAt](packDot(actor, spans.counter(ids.ceil(actor, 1)) + index)))
    .find((at) => at !== undefined)
}

function derivedActor(map: OrMap, key: string): ActorId {
  const { site } = map[$.place]
  const { dot, value } = map[$.presences].plain.winner(key) as Write
  const bytes = encodeUtf8(canonicalText([site.actors.id(dotActor(dot)), ...addressOf(map), key, value]))
  const epoch = new DataView(new ArrayBuffer(12))
  for (const seed of [0, 1, 2]) epoch.setUint32(4 * seed, checksum32(bytes, seed))
  return actorId(derivedReplica(site, dot), new Uint8Array(epoch.buffer))
}

const tagOf = (value: JsonValue): number => (isArray(value) ? tags.rga : tags.ormap)

/** Gives a container its content, with the dots from `first` on. Returns the next unused dot. */
function fill(container: Container, value: JsonValue, first: number): number {
  if (typeof value === 'string') {
    addOriginal(container as Text, first, value)
    return first + value.length
  }
  if (!isArray(value)) {
    for (const [key, member] of Object.entries(value ?? {})) (container as OrMap)[$.addOriginal](first, key, member)
    return first + 1
  }
  const list = container as Rga
  addOriginal(
    list,
    first,
    value.map((element) => (isScalar(element) ? element : new Nested(tagOf(element)))),
  )
  let next = first + value.length
  for (const [i, element] of value.entries()) {
    if (isScalar(element)) continue
    next = fill(list[$.find](list[$.shownAt](first + i) as number) as Container, element, next)
  }
  return next
}
