/**
 * A lost change may have converted a plain value (`document/json/convert.ts`). If that value is saved, an ordinary
 * change converts it again, which gives its content the same ids. If it is lost too, its ids become placeholders.
 */
import type { ActorId } from '../causality/actor.ts'
import { dotActor, packDot } from '../causality/dot.ts'
import { HybridClock } from '../causality/hybrid-clock.ts'
import type { JsonValue } from '../codec/json.ts'
import { isArray, isObject } from '../codec/json-shapes.ts'
import { BareDoc } from '../document/bare-doc.ts'
import { changesIn } from '../document/bundle.ts'
import { type Change, openChange } from '../document/change.ts'
import type { NewDocOptions } from '../document/doc-types.ts'
import { convertMember } from '../document/json/convert.ts'
import { isMap } from '../document/json/values.ts'
import { LIST, MAP, TEXT } from '../document/json/write.ts'
import type { FieldSpecs } from '../document/schema.ts'
import { isSnapshot } from '../document/snapshot.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { partKey } from '../kernel/parts.ts'
import { SELF, type Site } from '../kernel/site.ts'
import type { Spec } from '../kernel/spec.ts'
import type { OrMap } from '../types/or-map.ts'
import * as tags from '../types/tag-numbers.ts'
import { containerAt, Outline, outlineOf } from './outline.ts'

interface Lost {
  readonly change: Change
  readonly outline: Outline
}

/** Returns the dots of the plain values that a change removes from the key of a container. */
export const plainRemovals = (map: Outline, { step }: Outline): number[] =>
  map.children.get(partKey(`${step}`, tags.lww))?.removed ?? []

/**
 * A change lacks the members of a converted value that it has replaced at once. This adds them to the outlines, by
 * replaying the document's history and converting each value just before the lost change does.
 * @param site that of the outlines.
 */
export function completeOriginals<S extends FieldSpecs>(doc: BareDoc<S>, lost: readonly Lost[], site: Site): void {
  const derivedIn = (actors: readonly ActorId[]) =>
    actors.map((id) => site.actors.intern(id)).filter(site.isDerived, site)
  const keyOf = ({ header }: Change) => `${header.first}@${header.actor}`
  const left = new Map(
    lost.filter(({ change }) => derivedIn(change.actors).length > 0).map((each) => [keyOf(each.change), each]),
  )
  if (left.size === 0) return
  const { history, incarnation, schema, site: home } = doc[$.replica]
  const actor = { id: site.actors.id(SELF), clock: new HybridClock(() => 0) }
  const past = new BareDoc({
    actor,
    incarnation,
    keepUnknownTypes: true,
    types: home.types,
    schema,
  } as NewDocOptions<S>)
  for (const bytes of history.parts().flatMap((part) => (isSnapshot(part) ? [part] : [...changesIn(part)]))) {
    const next = isSnapshot(bytes) ? undefined : left.get(keyOf(openChange(bytes)))
    if (next) {
      const convert = () => past.change(() => convertLike(past[$.replica].root, next.outline, site))
      for (let whole = convert(); whole; whole = convert())
        takeOriginals(next.outline, outlineOf(openChange(whole), site), derivedIn(next.change.actors))
      left.delete(keyOf(next.change))
      if (left.size === 0) return
    }
    past.apply(bytes)
  }
}

/** Converts only the outermost values, because converting a member would replace it. */
function convertLike(container: Container, lost: Outline, site: Site): void {
  for (const child of lost.children.values()) {
    const key = `${child.step}`
    const [write] = isMap(container) ? container.writes(key) : []
    const isReplaced =
      write && plainRemovals(lost, child).includes(packDot(site.actors.intern(write.dot.actor), write.dot.counter))
    const spec = isReplaced && specFor(write.value)
    if (spec && spec.tag === child.tag) convertMember(container as OrMap, key, spec)
    else {
      const inner = child.children.size > 0 && containerAt(container, child, site)
      if (inner) convertLike(inner, child, site)
    }
  }
}

const specFor = (value: JsonValue): Spec<Container> | false =>
  isArray(value) ? LIST : isObject(value) ? MAP : typeof value === 'string' && TEXT

/** @param derived the actors of the values that the lost change has converted. It may have replaced others whole. */
function takeOriginals(lost: Outline, whole: Outline, derived: readonly number[]): void {
  const originals = whole.originals.filter(({ first }) => derived.includes(dotActor(first)))
  if (originals.length > 0)
    lost.originals = [
      ...originals,
      ...lost.originals.filter(({ first }) => !originals.some((each) => each.first === first)),
    ]
  for (const child of whole.children.values())
    if (originals.length > 0 || lost.children.has(child.name))
      takeOriginals(lost.child(child.step, child.tag), child, derived)
}

/** Tells whether a dot, or the write from which it is derived, is not part of a lost change. */
export type IsSaved = (dot: number) => boolean

/** Returns the conversions of saved values that a lost change has made in the edited containers. */
export function savedConversions(lost: Outline, edited: Outline | undefined, isSaved: IsSaved): Outline {
  const kept = new Outline(lost.step, lost.tag)
  kept.originals = lost.originals.filter(({ first, content }) => content !== undefined && isSaved(first))
  // The containers in a converted array belong to it, whether they are edited or not.
  const isWhole = lost.tag === tags.rga && kept.originals.length > 0
  for (const [name, child] of lost.children) {
    const there = edited?.children.get(name)
    if (child.tag === tags.lww || !(there || isWhole)) continue
    const inner = savedConversions(child, there, isSaved)
    kept.children.set(name, inner)
    if (lost.tag !== tags.ormap || inner.originals.length === 0) continue
    const plain = plainRemovals(lost, child)
    // A change may repeat a member of an object that was converted earlier.
    if (plain.length === 0) inner.originals = []
    else {
      kept.child(child.step, tags.lww).removed = plain
      inner.isWritten = true
      dropRemains(child, inner, isSaved)
    }
  }
  return kept
}

/** A conversion purges what was hidden under its key. Its change's other removals concern the converted value. */
function dropRemains(lost: Outline, kept: Outline, isSaved: IsSaved): void {
  const derived = kept.originals.map(({ first }) => dotActor(first))
  const isRemains = (dot: number): boolean => isSaved(dot) && !derived.includes(dotActor(dot))
  kept.purged = lost.purged.filter(({ actor, counter }) => isRemains(packDot(actor, counter)))
  for (const { step, tag, removed } of lost.children.values())
    if (removed.some(isRemains)) kept.child(step, tag).removed.push(...removed.filter(isRemains))
}

/** Notes in `converted`, as removals, the writes with which a change has marked its conversions as present. */
export function noteWritten(conversions: Outline, converted: Outline, dot: number): void {
  if (conversions.isWritten) converted.removed.push(dot)
  for (const child of conversions.children.values()) noteWritten(child, converted.child(child.step, child.tag), dot)
}

/**
 * The changes that follow cannot remove such a write, because they have not seen it. This moves its removal to `due`
 * if an edit removes the container, and to `spare` if the edit marks the container as present itself.
 */
export function noteHandedOver(edit: Outline, converted: Outline, due: Outline, spare: Outline): void {
  const target = edit.isWritten ? spare : due
  target.removed.push(...converted.removed.splice(0))
  for (const [name, child] of edit.children) {
    const there = converted.children.get(name)
    if (there) noteHandedOver(child, there, due.child(child.step, child.tag), spare.child(child.step, child.tag))
  }
}
