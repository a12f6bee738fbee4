/** What other packages need of containers beyond their public members. Only `keepPresent` changes one. */
import { replicaOf } from './causality/actor.ts'
import { dotActor } from './causality/dot.ts'
import { isSameJson } from './codec/difference.ts'
import { retirementBy } from './document/retired-fields.ts'
import type { Container, Place } from './kernel/container.ts'
import * as $ from './kernel/members.ts'
import type { Path } from './kernel/patch.ts'
import { UNWRITTEN } from './kernel/register.ts'
import { SELF } from './kernel/site.ts'
import type { RichText } from './rich/rich-text.ts'
import type { LwwRegister } from './types/lww-register.ts'
import type { OrMap } from './types/or-map.ts'
import type { Rga } from './types/rga.ts'
import type { Struct } from './types/struct.ts'
import type { Text } from './types/text.ts'
import type { Tree } from './types/tree.ts'

/** The number of a container's type, as in `tags`. */
export function tagOf(container: Container): number {
  return container[$.tag]
}

/** Whether nothing was ever written in a container. */
export function isUnwritten(container: Container): boolean {
  return container.isBottom()
}

/** Makes a register that cannot be removed read as if it had never been written. */
export function unwrite(register: LwwRegister): void {
  if (register.value !== undefined) register.set(null, { replica: UNWRITTEN })
}

/** The container that shows under a field name, key, index or node id; undefined if there is none. */
export function childOf(container: Container, step: string | number): Container | undefined {
  return container[$.find]?.(step)
}

/** The parent of a container, its step from there, and whether it is below a key that can be removed. */
export function placeOf(container: Container): Pick<Place, 'parent' | 'step' | 'removable'> {
  return container[$.place]
}

/** The fields of a record that hold something, by name. A name occurs once for each type that it was written with. */
export function fieldsOf(record: Struct): [name: string, field: Container][] {
  return record[$.parts]().map(({ name, container }) => [name, container])
}

/** The number of the type that migrations have last given to a field, by the field names from the root. */
export function migratedTag(anywhere: Container, names: readonly string[]): number | undefined {
  const { actors, context } = anywhere[$.place].site
  const marks = actors.ids.flatMap((id, author) => (context?.prefix(author) && retirementBy(id)) || [])
  return marks
    .filter(({ path }) => isSameJson(path, names))
    .sort((a, b) => a.position - b.position)
    .at(-1)?.to
}

/** The values of a map that are containers, without listing its keys. */
export function* containersIn(map: OrMap): Iterable<Container> {
  for (const { key, tag } of map.slots.all()) {
    const shown = map[$.find](key)
    if (shown?.[$.tag] === tag) yield shown
  }
}

/** What a map still has of the containers under removed keys: their counters and sequences, without content. */
export function* removedValuesIn(map: OrMap): Iterable<Container> {
  for (const { key, child } of map.slots.all()) if (child && !map.has(key) && !child.isBottom()) yield child
}

/** The time of the write that makes a key show; 0 if it is absent. */
export function lastEditTime(map: OrMap, key: string): number {
  return map.presence(key)?.time ?? 0
}

/** Whether another replica has made the last edit of a key, and after a given time. */
export function isEditedElsewhereAfter(map: OrMap, key: string, timeMicros: number): boolean {
  const last = map.presence(key)
  const nameOf = (actor: number): string => replicaOf(map[$.place].site.actors.id(actor))
  return last !== undefined && last.time > timeMicros && nameOf(dotActor(last.dot)) !== nameOf(SELF)
}

/** The deleted nodes of a tree that still have content, at any depth. */
export function* deletedNodesIn(tree: Tree): Iterable<Struct> {
  for (const { id, shows } of tree[$.shape].all()) {
    const record = shows ? undefined : tree[$.childAt](id)
    if (record !== undefined && !record.isBottom()) yield record as Struct
  }
}

/** Makes the keys above a container present, as an edit in it would. */
export function keepPresent(container: Container): void {
  container[$.touch]()
}

/** The ids of a range of a list or text, by default all of it, as runs of consecutive ids. */
export function idRunsOf(
  sequence: Rga | Text,
  position?: number,
  count?: number,
): (readonly [first: string, count: number])[] {
  return sequence[$.idRuns](position, count)
}

/** The path of the text that holds the characters of a rich text. */
export function textPathOf(rich: RichText): Path {
  return rich.parts.text.path()
}
