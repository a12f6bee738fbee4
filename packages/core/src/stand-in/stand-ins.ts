/** Lets edits keep their bytes although changes before them are lost. See DESIGN.md. */
import type { ActorId } from '../causality/actor.ts'
import { dotActor, dotCounter } from '../causality/dot.ts'
import { HybridClock } from '../causality/hybrid-clock.ts'
import { checksum32 } from '../codec/checksum.ts'
import type { BareDoc } from '../document/bare-doc.ts'
import { type ChangeHeader, type Head, lastOf, openChange } from '../document/change.ts'
import { rewriteChange } from '../document/restamp.ts'
import type { FieldSpecs } from '../document/schema.ts'
import { Encoder } from '../kernel/codec.ts'
import { sourceOf } from '../kernel/derived.ts'
import { FORMAT, KIND_CHANGE, kindIn } from '../kernel/frame.ts'
import * as $ from '../kernel/members.ts'
import { Site } from '../kernel/site.ts'
import { isRegister } from '../types/registers.ts'
import * as tags from '../types/tag-numbers.ts'
import {
  completeOriginals,
  type IsSaved,
  noteHandedOver,
  noteWritten,
  plainRemovals,
  savedConversions,
} from './conversions.ts'
import { lostMarks } from './lost-marks.ts'
import { dropMarkers } from './markers.ts'
import { emptyOutline, Outline, outlineOf } from './outline.ts'
import { writeOutline } from './write-outline.ts'

/** A change that is lost, or an edit that may depend on lost changes. */
export interface Unsaved {
  readonly bytes: Uint8Array
  readonly isLost: boolean
}

/**
 * Returns, for each change, the changes that take its place if it is lost, or that go before it if it is an edit.
 * @param doc has all the changes.
 * @param changes in causal order.
 * @param author an actor that has made no change.
 */
export function standIns<S extends FieldSpecs>(
  doc: BareDoc<S>,
  changes: readonly Unsaved[],
  author: ActorId,
): Uint8Array[][] {
  const chain = new Chain(author)
  const { site } = chain
  const { root } = doc[$.replica]
  const steps = changes.map(({ bytes, isLost }) => {
    const change = openChange(bytes)
    return { isLost, change, header: change.header, outline: outlineOf(change, site) }
  })
  const lastEdit = steps.findLastIndex(({ isLost }) => !isLost)
  const needed = steps.slice(0, lastEdit + 1)
  // A server that accepts the time of the edits accepts that of their stand-ins.
  const timeMicros = steps.find(({ isLost }) => !isLost)?.header.timeMicros ?? 0
  const firsts = new Map(steps.toReversed().map((step) => [step.header.actor, step]))
  const originOf = ({ actor, counter }: Head) => {
    const step = firsts.get(actor)
    if (step === undefined || counter < step.header.first) return undefined
    return step.isLost ? 'lost' : 'edit'
  }
  const isSaved = (dot: number): boolean => {
    const source = sourceOf(site, dot)
    return originOf({ actor: site.actors.id(dotActor(source)), counter: dotCounter(source) }) !== 'lost'
  }
  completeOriginals(
    doc,
    needed.filter(({ isLost }) => isLost),
    site,
  )
  const [edited, replaced, converted] = [emptyOutline(), emptyOutline(), emptyOutline()]
  // Only the edits after a lost change need parts of it.
  const parts = new Map<Outline, readonly [conversions: Outline, placeholders: Outline]>()
  for (const { outline, isLost } of needed.toReversed()) {
    if (isLost)
      parts.set(outline, [savedConversions(outline, edited, isSaved), placeholdersOf(outline, edited, isSaved, true)])
    else unite(edited, outline)
  }
  let spare = emptyOutline()
  return steps.map(({ isLost, header, outline }, i) => {
    const { incarnation, actor, first, standsFor } = header
    const due = spare
    spare = emptyOutline()
    const write = (...all: Outline[]) =>
      all.filter(prune).map((each) => chain.add({ incarnation, timeMicros, deps: [] }, each))
    if (i > lastEdit) return write(due)
    if (!isLost) {
      noteDue(outline, replaced, due)
      noteHandedOver(outline, converted, due, spare)
      const marks = i === lastEdit ? [lostMarks(root, edited, { site, timeMicros, originOf })] : []
      return write(due, ...marks)
    }
    unite(replaced, outline)
    const deps = first > 1 ? [...header.deps, { actor, counter: first - 1 }] : header.deps
    const link = { incarnation, timeMicros, deps }
    const [conversions, placeholders] = parts.get(outline) as [Outline, Outline]
    const made = write(due)
    if (prune(conversions)) made.push(chain.add(link, conversions))
    noteWritten(conversions, converted, site.last)
    dropMarkers(root, placeholders, site)
    // The ids in a lost stand-in are those of another actor, so it takes two.
    if (standsFor) made.push(chain.add({ ...link, standsFor }, placeholders))
    return [...made, chain.add({ ...link, standsFor: endOf(header) }, standsFor ? emptyOutline() : placeholders)]
  })
}

const endOf = (header: ChangeHeader): Head => ({ actor: header.actor, counter: lastOf(header) })

/** Adds the containers and the removals of `source` to `target`. */
function unite(target: Outline, source: Outline): void {
  target.removed.push(...source.removed)
  for (const child of source.children.values()) unite(target.child(child.step, child.tag), child)
}

/** Drops the containers without ids, removals or values. Returns whether anything is left. */
function prune(outline: Outline): boolean {
  for (const [name, child] of outline.children) if (!prune(child)) outline.children.delete(name)
  const { children, runs, originals, removed, value } = outline
  return children.size + runs.length + originals.length + removed.length > 0 || value !== undefined
}

/**
 * Returns the ids that a lost change has added to the edited containers. Keys are content, so it names no others. All
 * fields of an edited record count, because one may refer to the ids of another, as the formats of a rich text do.
 */
function placeholdersOf(lost: Outline, edited: Outline | undefined, isSaved: IsSaved, isRoot = false): Outline {
  const kept = new Outline(lost.step, lost.tag)
  kept.runs = lost.runs
  kept.elements = lost.elements
  kept.originals = lost.originals
    .filter(({ first, key, content }) => key === undefined && (content === undefined || !isSaved(first)))
    .map(({ first, count }) => ({ first, count, content: undefined }))
  for (const [name, child] of lost.children) {
    const there = edited?.children.get(name)
    if (there || (lost.tag === tags.struct && !isRoot)) kept.children.set(name, placeholdersOf(child, there, isSaved))
  }
  if (isRoot) prune(kept)
  return kept
}

/**
 * An edit removes only the writes that its author sees, and those that a lost change has replaced would return. So this
 * moves their dots from `replaced` to `due` wherever the edit writes or removes a value.
 */
function noteDue(edit: Outline, replaced: Outline, due: Outline): void {
  const isKeyed = edit.tag === tags.ormap || edit.tag === tags.tree
  // A container is written by each edit inside it, which replaces no value.
  const replaces = ({ tag, isWritten, isEnded, removed }: Outline): boolean =>
    isEnded || (isWritten ? isRegister(tag) : removed.length > 0)
  const take = (former: Outline): void => {
    const target = due.child(former.step, former.tag)
    target.removed = [...new Set([...target.removed, ...former.removed])]
    former.removed = []
  }
  for (const [name, child] of edit.children) {
    const former = replaced.children.get(name)
    if (former) noteDue(child, former, due.child(child.step, child.tag))
    // The container may have replaced a plain value.
    if (child.isWritten && plainRemovals(replaced, child).length > 0) take(replaced.child(child.step, tags.lww))
    if (!replaces(child)) continue
    // A key may have had a value of another type.
    if (isKeyed) for (const each of replaced.children.values()) if (each.step === child.step) take(each)
    if (former) take(former)
  }
}

/** Writes the changes of one actor. Each has one dot. */
class Chain {
  readonly site: Site
  #check = 0

  constructor(id: ActorId) {
    this.site = new Site({ id, clock: new HybridClock(() => 0) }, false)
  }

  add(link: Pick<ChangeHeader, 'incarnation' | 'timeMicros' | 'deps' | 'standsFor'>, outline: Outline): Uint8Array {
    const { actors: table } = this.site
    const first = this.site.dot()
    const out = new Encoder(this.site)
    if (link.standsFor) out.reference(table.intern(link.standsFor.actor))
    out.writer.byte(kindIn(FORMAT, KIND_CHANGE))
    writeOutline(out, outline)
    const deps = link.deps.toSorted((a, b) => table.compare(table.intern(a.actor), table.intern(b.actor)))
    for (const { actor } of deps) out.reference(table.intern(actor))
    const actors = out.table.map((actor) => table.id(actor))
    const header = { ...link, deps, actor: actors[0] as ActorId, first, length: 1, previous: this.#check }
    const bytes = rewriteChange({ bytes: out.finish(), header, actors, payloadAt: 1 }, {})
    this.#check = checksum32(bytes)
    return bytes
  }
}
