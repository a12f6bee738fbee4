/** Gives other packages access to container internals. All but `keepPresent` and `unwrite` are read-only. */
import { replicaOf } from './causality/actor.ts'
import { type Dot, dotActor, dotCounter } from './causality/dot.ts'
import { isSameJson } from './codec/difference.ts'
import { tagsOf } from './document/find.ts'
import { retirementBy } from './document/retired-fields.ts'
import type { Container, Place } from './kernel/container.ts'
import * as $ from './kernel/members.ts'
import type { Path } from './kernel/patch.ts'
import { UNWRITTEN } from './kernel/registers/register.ts'
import { SELF } from './kernel/site.ts'
import type { RichText, StoredParts } from './rich/rich-text.ts'
import type { LwwRegister } from './types/lww-register.ts'
import type { OrMap } from './types/or-map.ts'
import type { Struct } from './types/struct.ts'
import type { Tree } from './types/tree.ts'

/** Returns a container's type tag, as listed in `tags`. */
export function tagOf(container: Container): number {
  return container[$.tag]
}

/** Whether a container has never been written to. */
export function isUnwritten(container: Container): boolean {
  return container.isBottom()
}

/** Makes a register read as if it had never been written. Used for registers that cannot be removed. */
export function unwrite(register: LwwRegister): void {
  if (register.value !== undefined) register.set(null, { replica: UNWRITTEN })
}

/** Returns the visible container under a field name, key, index or node id, or undefined if there is none. */
export function childOf(container: Container, step: string | number): Container | undefined {
  return container[$.find]?.(step)
}

/** Returns a container's parent, its key in that parent, and whether it is nested under a removable key. */
export function placeOf(container: Container): Pick<Place, 'parent' | 'step' | 'removable'> {
  return container[$.place]
}

/** Returns a record's non-empty fields. A name appears once for each type that it was written with. */
export function fieldsOf(record: Struct): [name: string, field: Container][] {
  return record[$.parts]().map(({ name, container }) => [name, container])
}

/** Returns the type tag that the latest migration gave a field. `names` is the field's path from the root. */
export function migratedTag(anywhere: Container, names: readonly string[]): number | undefined {
  const { actors, context } = anywhere[$.place].site
  const marks = actors.ids.flatMap((id, author) => (context?.prefix(author) && retirementBy(id)) || [])
  return marks
    .filter(({ path }) => isSameJson(path, names))
    .sort((a, b) => a.position - b.position)
    .at(-1)?.to
}

/** Yields the containers among a map's values, without building a list of its keys. */
export function* containersIn(map: OrMap): Iterable<Container> {
  for (const { key, tag } of map.slots.all()) {
    const shown = map[$.find](key)
    if (shown?.[$.tag] === tag) yield shown
  }
}

/** Yields the containers that remain under removed keys. After a purge, they hold only merge metadata. */
export function* removedValuesIn(map: OrMap): Iterable<Container> {
  for (const { key, child } of map.slots.all()) if (child && !map.has(key) && !child.isBottom()) yield child
}

/** Whether a removal only hides a value of this map. Outside a document, it drops the value. */
export function hidesRemoved(map: OrMap): boolean {
  return !map[$.place].site.standalone
}

/** Whether a map has kept a removed value, which opening its key would purge. */
export function keepsRemoved(map: OrMap, key: string, tag: number): boolean {
  return map[$.hasRemains](key, tag)
}

/** Returns the timestamp of a key's winning write, or 0 if the key is absent. */
export function lastEditTime(map: OrMap, key: string): number {
  return map.presence(key)?.time ?? 0
}

/** Whether the last edit of a key came from another replica and is later than `timeMicros`. */
export function isEditedElsewhereAfter(map: OrMap, key: string, timeMicros: number): boolean {
  const last = map.presence(key)
  const nameOf = (actor: number): string => replicaOf(map[$.place].site.actors.id(actor))
  return last !== undefined && last.time > timeMicros && nameOf(dotActor(last.dot)) !== nameOf(SELF)
}

/** Returns the live tags of a map value and of its key. Except in migrations, every edit of the value adds one. */
export function tagsOfValue(value: Container): Dot[] {
  const { parent, step, site } = value[$.place]
  const { actors } = site
  const existence = (parent as OrMap).slots.get(`${step}`, value[$.tag])?.state.live() ?? []
  return [
    ...existence.map(({ dot }) => ({ actor: actors.id(dotActor(dot)), counter: dotCounter(dot) })),
    ...tagsOf(value),
  ]
}

/** Yields a tree's deleted nodes, at any depth, if they still have content. */
export function* deletedNodesIn(tree: Tree): Iterable<Struct> {
  for (const { id, shows } of tree[$.shape].all()) {
    const record = shows ? undefined : tree[$.childAt](id)
    if (record !== undefined && !record.isBottom()) yield record as Struct
  }
}

/** Marks the map keys on the path to a container as present, as editing the container would. */
export function keepPresent(container: Container): void {
  container[$.touch]()
}

/** Returns the path of the plain-text field that stores a rich text's characters. */
export function textPathOf(rich: RichText): Path {
  return rich.parts.text.path()
}

/** Returns the containers in which a rich text is stored. */
export function partsOf(rich: RichText): StoredParts {
  return rich.parts
}
