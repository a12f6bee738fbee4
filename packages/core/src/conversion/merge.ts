/** Writes the difference between two trial runs of a migration into the real document, which others have edited. */
import type { JsonValue } from '../codec/json.ts'
import type { Struct } from '../containers/struct.ts'
import type { Schema } from '../document/schema.ts'
import { typeIn } from '../document/type-in.ts'
import { CoreError } from '../errors.ts'
import * as $ from '../kernel/members.ts'
import type { Patch } from '../kernel/patch.ts'
import { isSame, specFrom, type Target, type Writes } from '../kernel/repetition.ts'
import { jsonBy } from '../kernel/spec.ts'
import * as tags from '../kernel/tags.ts'
import { RepeatedEdits } from '../repeat/edits.ts'
import { elementsOf, type Item, itemOf, nodesOf } from '../reseed/match.ts'
import type { LwwRegister } from '../types/lww-register.ts'
import type { Tree } from '../types/tree.ts'
import type { TreeNode } from '../types/tree-shape.ts'
import { type Correspondence, type Counterpart, type Counterparts, inPlace, unconvertible } from './counterparts.ts'
import { mergeText } from './merge-text.ts'

/** One value in the run without the edits, in the run with them, and in the real document. */
export interface Versions<T = Target> {
  readonly before: T | undefined
  readonly after: T
  readonly stored: T
  /** When the user edited it. */
  readonly timeMicros: number
}

type NodeItem = Item & { readonly node: TreeNode }

const timeOf = (register: object): number => (register as LwwRegister).timeMicros
const partsOf = (struct: object | undefined) => (struct as Struct | undefined)?.[$.parts]() ?? []

export class Merge {
  /** The parts of the difference that have no place in the real document. */
  readonly omitted: { readonly reason: string; readonly patch: Patch }[] = []
  readonly #schema: Schema
  readonly #ids: Counterparts
  readonly #edited: Pick<Writes, 'has'>
  readonly #again: RepeatedEdits
  readonly #queue: Versions[] = []
  /** Maps and plain values come after the lists and trees, to whose records they may refer. */
  readonly #maps: Versions[] = []
  readonly #values: Versions[] = []

  /** @param edited selects the registers that the edits wrote. */
  constructor(schema: Schema, ids: Counterparts, edited: Pick<Writes, 'has'>) {
    this.#schema = schema
    this.#ids = ids
    this.#edited = edited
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

  #relate<I extends Item>(after: Pick<Target, 'path'>, ...versions: [I[], I[], I[]]): Correspondence<I> {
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
    else if (tag === tags.struct) this.#fields({ ...versions, timeMicros: this.#timeOfRecord(versions) })
    else if (tag === tags.rga) this.#list(versions)
    else if (tag === tags.tree) this.#tree(versions as unknown as Versions<Tree>)
    else (tag === tags.ormap ? this.#maps : this.#values).push(versions)
  }

  /** The edits are converted together, but a record shows when it was last written. */
  #timeOfRecord({ after, timeMicros }: Versions): number {
    const written = partsOf(after).filter(({ tag, container }) => tag === tags.lww && this.#edited.has(container))
    return written.length > 0 ? Math.max(...written.map(({ container }) => timeOf(container))) : timeMicros
  }

  #fields({ before, after, stored, timeMicros }: Versions): void {
    const emptied = partsOf(before).filter(({ name, tag }) => after[$.find](name, tag)?.isBottom() !== false)
    for (const { name, tag } of [...partsOf(after), ...emptied]) {
      const [was, is, to] = [before, after, stored].map((struct) => struct?.[$.childAt](name, tag))
      if (is && to) this.#queue.push({ before: was, after: is, stored: to, timeMicros })
    }
  }

  #value({ before, after, stored, timeMicros }: Versions): void {
    if (before ? !this.#ids.differ(before.toJSON(), after.toJSON()) : after.isBottom()) return
    const isLww = after[$.tag] === tags.lww
    // At the same time stands either the edit itself, in the old form, or what its author wrote in the new form.
    if (isLww && (timeOf(stored) > timeMicros || (timeOf(stored) === timeMicros && !isSame(stored, before)))) return
    if (isLww && after.value !== undefined) stored.set(this.#renamed(after.toJSON()), { timeMicros: timeMicros + 1 })
    else this.#again.repeatIn(before, after, stored)
  }

  #renamed(value: unknown): JsonValue {
    return JSON.parse(this.#ids.rename(JSON.stringify(value)))
  }

  #map({ before, after, stored, timeMicros }: Versions): void {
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
      if (there) this.#queue.push({ before: was, after: is, stored: there, timeMicros })
      else if (!was || ids.differ(was.toJSON(), is.toJSON())) {
        // As after any edit, a value that was removed in the meantime returns whole.
        stored.remove(key)
        const made = stored.open(key, specFrom(after, tag))
        made[$.touch]()
        this.#queue.push({ before: undefined, after: is, stored: made, timeMicros })
      }
    }
    for (const [key, was] of gone) {
      if (ids.withoutIds(was.toJSON()) === ids.withoutIds(stored[$.find](key)?.toJSON())) stored.remove(key)
    }
  }

  #list({ before, after, stored, timeMicros }: Versions): void {
    const { kept, removed } = this.#relate(after, elementsOf(before), elementsOf(after), elementsOf(stored))
    const still = inPlace(kept, before?.ids() ?? [])
    let previous: string | undefined
    for (const each of kept) {
      const { container, value } = each.after
      let id = each.stored?.id
      if (!still.has(each.after)) {
        const index = previous === undefined ? 0 : (stored.indexOf(previous) as number) + 1
        const next = index < stored.length ? stored.idAt(index) : undefined
        if (id === undefined && container) stored.create(index, specFrom(after, container[$.tag]))
        else if (id === undefined) stored.insertAfter(previous, this.#renamed(value))
        else if (id !== next) stored.moveBefore(id, next)
        id ??= stored.idAt(index)
      }
      previous = id as string
      const index = stored.indexOf(previous) as number
      if (container) this.#descend(each, previous, stored[$.find](index), timeMicros)
      else if (each.before && this.#ids.differ(each.before.value, value))
        previous = this.#replace(stored, previous, value)
    }
    for (const each of removed) stored.deleteById(each.stored.id)
  }

  /** Returns the id of the new element. */
  #replace(list: Target, id: string, value: unknown): string {
    const [made] = list.insertAfter(id, this.#renamed(value))
    list.deleteById(id)
    return made as string
  }

  #descend({ before, after }: Counterpart<Item>, id: string, stored: Target | undefined, timeMicros: number): void {
    this.#ids.name(after.id, id)
    if (before && isSame(before.value, after.value)) return
    if (after.container && stored?.[$.tag] === after.container[$.tag])
      this.#queue.push({ before: before?.container, after: after.container, stored, timeMicros })
  }

  #tree({ before, after, stored, timeMicros }: Versions<Tree>): void {
    const ids = this.#ids
    const itemsOf = (tree: Tree | undefined): NodeItem[] =>
      tree ? nodesOf(tree).map((node) => ({ ...itemOf(node.id, tree[$.childAt](node.id) as Target), node })) : []
    const { kept, removed } = this.#relate(after, itemsOf(before), itemsOf(after), itemsOf(stored))
    const sources = new Map(kept.map((each) => [each.after.node, each.before?.node]))
    sources.set(after[$.shape].root, before?.[$.shape].root)
    // The nodes are listed before their children, and so are the groups.
    for (const [node, siblings] of Map.groupBy(kept, (each) => each.after.node.parent as TreeNode)) {
      const still = inPlace(siblings, sources.get(node)?.children.map(({ id }) => id) ?? [])
      const parent = node.parent && ids.translate(node.id)
      let previous: string | undefined
      for (const each of siblings) {
        let id = each.stored?.id
        if (!still.has(each.after)) {
          const isBeside = previous !== undefined && stored[$.shape].get(previous)?.parent === nodeIn(stored, parent)
          const place = {
            parent,
            ...(isBeside ? { after: previous } : { before: nodeIn(stored, parent)?.children[0]?.id }),
          }
          if (id !== undefined) stored.move(id, place)
          const chosen = ids.hasTrialId(each.after.id) ? undefined : each.after.id
          id ??= (stored.create(undefined, { ...place, id: chosen }) as { readonly id: string }).id
        }
        previous = id as string
        this.#descend(each, previous, stored[$.childAt](previous) as Target, timeMicros)
      }
    }
    for (const { stored: item, isEdited } of removed.toReversed())
      if (!isEdited && item.node.children.length === 0) stored.delete(item.id)
  }
}

const nodeIn = (tree: Tree, id: string | undefined): TreeNode | undefined =>
  id === undefined ? tree[$.shape].root : tree[$.shape].get(id)
