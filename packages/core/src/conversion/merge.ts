/** Writes the difference between two trial runs of a migration into the real document, which others have edited. */
import type { JsonValue } from '../codec/json.ts'
import type { Struct } from '../containers/struct.ts'
import type { Schema } from '../document/schema.ts'
import { typeIn } from '../document/type-in.ts'
import { CoreError } from '../errors.ts'
import * as $ from '../kernel/members.ts'
import type { Patch } from '../kernel/patch.ts'
import { isSame, specFrom, type Target } from '../kernel/repetition.ts'
import { jsonBy } from '../kernel/spec.ts'
import * as tags from '../kernel/tags.ts'
import { RepeatedEdits } from '../repeat/edits.ts'
import { elementsOf, type Item, itemOf, nodesOf } from '../reseed/match.ts'
import type { Tree } from '../types/tree.ts'
import type { TreeNode } from '../types/tree-shape.ts'
import { type Correspondence, type Counterpart, type Counterparts, unconvertible } from './counterparts.ts'
import { type EditTimes, timeOf } from './edit-times.ts'
import { mergeText } from './merge-text.ts'
import { type Place, placesOf } from './places.ts'

/** One value in the run without the edits, in the run with them, and in the real document. */
export interface Versions<T = Target> {
  readonly before: T | undefined
  readonly after: T
  readonly stored: T
}

type NodeItem = Item & { readonly node: TreeNode }

const partsOf = (struct: object | undefined) => (struct as Struct | undefined)?.[$.parts]() ?? []

export class Merge {
  /** The parts of the difference that have no place in the real document. */
  readonly omitted: { readonly reason: string; readonly patch: Patch }[] = []
  readonly #schema: Schema
  readonly #ids: Counterparts
  readonly #timeOfEdit: EditTimes['of']
  readonly #again: RepeatedEdits
  readonly #queue: Versions[] = []
  /** Maps and plain values come after the lists and trees, to whose records they may refer. */
  readonly #maps: Versions[] = []
  readonly #values: Versions[] = []

  constructor(schema: Schema, ids: Counterparts, timeOfEdit: EditTimes['of']) {
    this.#schema = schema
    this.#ids = ids
    this.#timeOfEdit = timeOfEdit
    this.#again = new RepeatedEdits({ rename: ids.rename })
  }

  /** Must run inside a change of the real document. */
  write(root: Versions): void {
    this.#fields(root)
    while (this.#queue.length + this.#maps.length > 0) {
      while (this.#queue.length > 0)
        for (const versions of this.#queue.splice(0)) this.#try(versions, () => this.#compare(versions))
      for (const versions of this.#maps.splice(0)) this.#try(versions, () => this.#map(versions))
    }
    for (const versions of this.#values) this.#try(versions, () => this.#value(versions))
  }

  #try({ after }: Versions, write: () => void): void {
    try {
      write()
    } catch (error) {
      if (!(error instanceof CoreError)) throw error
      this.#omit(error.message, after, jsonBy(typeIn(this.#schema, after[$.tag], after[$.place]), after))
    }
  }

  #omit(reason: string, at: Pick<Target, 'path'>, value: unknown): void {
    this.omitted.push({ reason, patch: { type: 'set', path: at.path(), value: value as JsonValue } })
  }

  #relate<I extends Item>(after: Pick<Target, 'path'>, ...versions: [I[], I[], I[], I[]?]): Correspondence<I> {
    const found = this.#ids.relate(...versions)
    for (const { container, value } of found.lost) this.#omit('the record was not found', container ?? after, value)
    return found
  }

  #compare(versions: Versions): void {
    const { after } = versions
    const tag = after[$.tag]
    const spec = typeIn(this.#schema, tag, after[$.place])
    if (tag === tags.text) mergeText(versions, specFrom(after, tag))
    else if (spec && 'anchoring' in spec) mergeText(versions, spec)
    else if (tag === tags.struct) this.#fields(versions)
    else if (tag === tags.rga) this.#list(versions)
    else if (tag === tags.tree) this.#tree(versions as unknown as Versions<Tree>)
    else (tag === tags.ormap ? this.#maps : this.#values).push(versions)
  }

  #fields({ before, after, stored }: Versions): void {
    const emptied = partsOf(before).filter(({ name, tag }) => after[$.find](name, tag)?.isBottom() !== false)
    for (const { name, tag } of [...partsOf(after), ...emptied]) {
      const [was, is, to] = [before, after, stored].map((struct) => struct?.[$.childAt](name, tag))
      if (is && to) this.#queue.push({ before: was, after: is, stored: to })
    }
  }

  #value({ before, after, stored }: Versions): void {
    if (before ? !this.#ids.differ(before.toJSON(), after.toJSON()) : after.isBottom()) return
    const isLww = after[$.tag] === tags.lww
    const timeMicros = isLww ? this.#timeOfEdit(after, !before) : 0
    // At the same time stands either the edit itself, in the old form, or what its author wrote in the new form.
    if (isLww && (timeOf(stored) > timeMicros || (timeOf(stored) === timeMicros && !isSame(stored, before)))) return
    if (isLww && after.value !== undefined) stored.set(this.#renamed(after.toJSON()), { timeMicros: timeMicros + 1 })
    else this.#again.repeatIn(before, after, stored)
  }

  #renamed(value: unknown): JsonValue {
    return JSON.parse(this.#ids.rename(JSON.stringify(value)))
  }

  #map({ before, after, stored }: Versions): void {
    const ids = this.#ids
    const gone = new Map(before?.keys().map((key) => [ids.translate(key), before[$.find](key) as Target]))
    if ([...gone.keys(), ...after.keys()].some((key) => ids.hasTrialId(ids.translate(key)))) {
      if (ids.differ(before?.toJSON() ?? {}, after.toJSON())) unconvertible('a map has generated keys')
      return
    }
    for (const own of after.keys()) {
      const [key, is] = [ids.translate(own), after[$.find](own) as Target]
      const tag = is[$.tag]
      const [former, there] = [gone.get(key), stored[$.find](key, tag)]
      const was = former?.[$.tag] === tag ? former : undefined
      gone.delete(key)
      if (there) this.#queue.push({ before: was, after: is, stored: there })
      else if (!was || ids.differ(was.toJSON(), is.toJSON())) {
        // As after any edit, a value that was removed in the meantime returns whole.
        stored.remove(key)
        const made = stored.open(key, specFrom(after, tag))
        made[$.touch]()
        this.#queue.push({ before: undefined, after: is, stored: made })
      }
    }
    for (const [key, was] of gone) {
      if (ids.withoutIds(was.toJSON()) === ids.withoutIds(stored[$.find](key)?.toJSON())) stored.remove(key)
    }
  }

  #list({ before, after, stored }: Versions): void {
    const { kept, removed } = this.#relate(after, elementsOf(before), elementsOf(after), elementsOf(stored))
    const places = placesOf(kept, before?.ids() ?? [], stored.ids())
    const written = new Map<Place<Item>, string>()
    for (const each of kept) {
      const { container, value } = each.after
      const place = places.get(each.after)
      let id = each.stored?.id
      if (place) {
        const previous = place === 'last' && stored.length > 0 ? stored.idAt(stored.length - 1) : written.get(place)
        const index = previous === undefined ? 0 : (stored.indexOf(previous) as number) + 1
        const next = index < stored.length ? stored.idAt(index) : undefined
        if (id === undefined && container) stored.create(index, specFrom(after, container[$.tag]))
        else if (id === undefined) stored.insertAfter(previous, this.#renamed(value))
        else if (id !== next && id !== previous) stored.moveBefore(id, next)
        id ??= stored.idAt(index)
      }
      if (container) this.#descend(each, id as string, stored[$.find](stored.indexOf(id as string) as number))
      else if (each.before && this.#ids.differ(each.before.value, value))
        id = this.#replace(stored, id as string, value)
      written.set(each.after, id as string)
    }
    for (const each of removed) stored.deleteById(each.stored.id)
  }

  /** Returns the id of the new element. */
  #replace(list: Target, id: string, value: unknown): string {
    const [made] = list.insertAfter(id, this.#renamed(value))
    list.deleteById(id)
    return made as string
  }

  #descend({ before, after }: Counterpart<Item>, id: string, stored: Target | undefined): void {
    this.#ids.name(after.id, id)
    if (before && isSame(before.value, after.value)) return
    if (after.container && stored?.[$.tag] === after.container[$.tag])
      this.#queue.push({ before: before?.container, after: after.container, stored })
  }

  #tree({ before, after, stored }: Versions<Tree>): void {
    const ids = this.#ids
    const itemsOf = (tree: Tree | undefined, nodes = tree ? nodesOf(tree) : []): NodeItem[] =>
      nodes.map((node) => ({ ...itemOf(node.id, tree?.[$.childAt](node.id) as Target), node }))
    const shape = stored[$.shape]
    const deleted = itemsOf(
      stored,
      [...shape.all()].filter(({ shows }) => !shows),
    ).filter(({ container }) => container?.isBottom() === false)
    const { kept, removed } = this.#relate(after, itemsOf(before), itemsOf(after), itemsOf(stored), deleted)
    const sources = new Map(kept.map((each) => [each.after.node, each.before?.node]))
    sources.set(after[$.shape].root, before?.[$.shape].root)
    const childrenOf = (node: TreeNode | undefined): string[] => node?.children.map(({ id }) => id) ?? []
    const contents = new Map(deleted.map(({ id, container }) => [id, container]))
    // As with any edit, a deleted node returns if it is edited or moved, or gets a child.
    const keep = (id: string | undefined): void => {
      if (id !== undefined && !stored.has(id)) contents.get(id)?.[$.touch]()
    }
    // The nodes are listed before their children, and so are the groups.
    for (const [node, siblings] of Map.groupBy(kept, (each) => each.after.node.parent as TreeNode)) {
      const parent = node.parent && ids.translate(node.id)
      const present = () => (parent === undefined ? shape.root : shape.get(parent))
      const places = placesOf(siblings, childrenOf(sources.get(node)), childrenOf(present()))
      if (places.size > 0) keep(parent)
      const written = new Map<Place<NodeItem>, string>()
      for (const each of siblings) {
        const place = places.get(each.after)
        let id = each.stored?.id
        if (place || ids.differ(each.before?.value, each.after.value)) keep(id)
        if (place) {
          const at = {
            parent,
            after: written.get(place),
            before: place === 'first' ? present()?.children[0]?.id : undefined,
          }
          if (id !== undefined) stored.move(id, at)
          const chosen = ids.hasTrialId(each.after.id) ? undefined : each.after.id
          id ??= (stored.create(undefined, { ...at, id: chosen }) as { readonly id: string }).id
        }
        written.set(each.after, id as string)
        this.#descend(each, id as string, stored[$.childAt](id as string) as Target)
      }
    }
    for (const { stored: item, isEdited } of removed.toReversed())
      if (!isEdited && item.node.children.length === 0) stored.delete(item.id)
  }
}
