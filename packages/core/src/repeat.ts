/**
 * Makes edits again on a document that lacks other edits, after which they were made. What a change refers to may be missing there: a list element that
 * was inserted after a missing one has no place, and a counter sends sums that contain missing ones. So what an edit has done is read from the difference
 * that it made.
 */
import type { JsonValue } from './codec/json.ts'
import type { SchemaDoc } from './document/doc.ts'
import type { ChangeOptions } from './document/doc-types.ts'
import type { Container } from './kernel/container.ts'
import type { Patch } from './kernel/patch.ts'
import * as $ from './kernel/repeat-keys.ts'
import type { Spec } from './kernel/spec.ts'
import { specIn } from './kernel/spec-in.ts'
import { repeatNodes } from './types/repeat-nodes.ts'
import * as tags from './types/tag-numbers.ts'
import type { Tree } from './types/tree.ts'

/** The members of all types that are used here. Their classes are not imported, so that a bundle only holds the types that it uses. */
interface Target extends Container {
  readonly length: number
  [$.find](step: string | number, tag?: number): Target | undefined
  [$.childAt](name: string, tag: number): Target | undefined
  get(index: number): JsonValue
  keys(): string[]
  ids(): string[]
  indexOf(id: string): number | undefined
  idAt(index: number): string
  insertAfter(id: string | undefined, content: JsonValue): string[]
  create(index: number, spec: Spec<Target>): Target
  deleteById(id: string): boolean
  moveBefore(id: string, otherId?: string): void
  set(value: JsonValue): void
  setLww(key: string, value: JsonValue): void
  open(key: string, spec: Spec<Target>): Target
  remove(elem: JsonValue): void
  add(elem: JsonValue): void
  has(elem: JsonValue): boolean
  increment(by: number): void
  decrement(by: number): void
  enable(): void
  disable(): void
}

type AnyDoc = Pick<SchemaDoc, 'find'>

export interface Difference {
  readonly before: AnyDoc
  readonly after: AnyDoc
  /** The root fields to look at. */
  readonly fields: Iterable<string>
  /** What `stepsIn` answers. By default everything in the fields is compared. */
  readonly steps?: ReadonlySet<string> | undefined
}

/**
 * The keys and the ids of elements on the paths that an edit has just changed. Undefined where elements were moved afterwards: indices do not tell then
 * which ones were changed.
 */
export function stepsIn(after: AnyDoc, patches: readonly Patch[]): ReadonlySet<string> | undefined {
  const steps = new Set<string>()
  const lists = new Set<string>()
  for (const { type, path } of patches) {
    if ((type === 'insert' || type === 'delete') && lists.has(JSON.stringify(path))) return undefined
    for (const [i, step] of path.entries()) {
      if (typeof step === 'string') steps.add(step)
      else {
        const list = after.find(path.slice(0, i)) as Target | undefined
        // Trees name their nodes otherwise.
        if (list?.[$.tag] !== tags.rga || step >= list.length) return undefined
        lists.add(JSON.stringify(path.slice(0, i)))
        steps.add(list.idAt(step))
      }
    }
  }
  return steps
}

export class RepeatedEdits {
  /** The ids of elements that were made again, by their former ones. */
  readonly #ids = new Map<string, string>()
  #steps: ReadonlySet<string> | undefined
  /** False once an edit was left out because what it edited is missing. */
  isComplete = true

  /** Answers the change; undefined where nothing is left to do, or nothing can be done. Throws what the types throw, such as `CORE_PRECONDITION_FAILED`. */
  repeat(
    doc: Pick<SchemaDoc, 'find' | 'change'>,
    { before, after, fields, steps }: Difference,
    options?: ChangeOptions,
  ): Uint8Array | undefined {
    const [was, is, to] = [before, after, doc].map((each) => each.find([]) as Target) as [Target, Target, Target]
    this.#steps = steps
    return doc.change(() => {
      for (const name of fields) this.#field(was, is, to, name)
    }, options)
  }

  #field(was: Target | undefined, is: Target, to: Target, name: string): void {
    // A field that is empty now may have had something.
    const tag = (is[$.find](name) ?? was?.[$.find](name))?.[$.tag]
    const field = tag && is[$.childAt](name, tag)
    if (field) this.#repeat(was?.[$.find](name, field[$.tag]), field, to[$.childAt](name, field[$.tag]))
  }

  #repeat(was: Target | undefined, is: Target, to: Target | undefined): void {
    if (to !== undefined && is[$.tag] === tags.tree) this.#nodes(was, is, to)
    else if (to !== undefined && is[$.tag] === tags.ormap) this.#keys(was, is, to)
    else if (to !== undefined && (is[$.tag] === tags.rga || is[$.tag] === tags.text)) this.#elements(was, is, to)
    else if (JSON.stringify(was?.toJSON()) === JSON.stringify(is.toJSON())) return
    else if (to === undefined) this.isComplete = false
    else this.#write(was?.toJSON(), is.toJSON(), was, is, to)
  }

  #write(before: JsonValue | undefined, now: JsonValue, was: Target | undefined, is: Target, to: Target): void {
    switch (is[$.tag]) {
      case tags.struct:
        for (const name of Object.keys({ ...(before as object), ...(now as object) })) this.#field(was, is, to, name)
        break
      case tags.ewflag:
      case tags.dwflag:
        if (now) to.enable()
        else to.disable()
        break
      case tags.lww:
        to.set(now)
        break
      case tags.mvreg:
        // One edit writes one value.
        to.set((now as JsonValue[])[0] ?? null)
        break
      default:
        if (is[$.tag] <= tags.bcounter) this.#count(to, Number(now), Number(before ?? 0))
        else this.#members((before ?? []) as JsonValue[], now as JsonValue[], to)
    }
  }

  #count(to: Target, now: number, before: number): void {
    if (now > before) to.increment(now - before)
    else if (now < before && to[$.tag] !== tags.gcounter) to.decrement(before - now)
    else if (now < before) {
      // Its key was removed and is there again.
      to[$.reset]()
      if (now > 0) to.increment(now)
    }
  }

  #members(before: readonly JsonValue[], now: readonly JsonValue[], to: Target): void {
    const [old, all] = [before, now].map((elems) => new Set(elems.map((elem) => JSON.stringify(elem)))) as [
      Set<string>,
      Set<string>,
    ]
    for (const elem of before) if (!all.has(JSON.stringify(elem)) && to.has(elem)) to.remove(elem)
    for (const elem of now) if (!old.has(JSON.stringify(elem)) && !to.has(elem)) to.add(elem)
  }

  #nodes(was: Container | undefined, is: Container, to: Container): void {
    const content = (...records: [Container | undefined, Container, Container | undefined]): void =>
      this.#repeat(...(records as [Target | undefined, Target, Target | undefined]))
    if (!repeatNodes(was as Tree | undefined, is as Tree, to as Tree, content)) this.isComplete = false
  }

  #keys(was: Target | undefined, is: Target, to: Target): void {
    const keys = new Set(is.keys())
    for (const key of was?.keys() ?? []) if (!keys.has(key)) to.remove(key)
    for (const key of keys) {
      if (was !== undefined && this.#steps?.has(key) === false) continue
      const value = is[$.find](key) as Target
      const former = was?.[$.find](key, value[$.tag])
      // One key may have values of several types, of which the one that was written last shows.
      const hasShown = former !== undefined && was?.[$.find](key)?.[$.tag] === value[$.tag]
      if (hasShown && JSON.stringify(former.toJSON()) === JSON.stringify(value.toJSON())) continue
      if (value[$.tag] === tags.lww) to.setLww(key, value.toJSON())
      else {
        const made = to.open(key, specIn(to[$.place].site.types, value[$.tag]) as Spec<Target>)
        // So that the key is there even if the value has no content.
        if (!hasShown) made[$.touch]()
        this.#repeat(former, value, made)
      }
    }
  }

  /** The id of the same element in the document. */
  #idOf(id: string): string {
    return this.#ids.get(id) ?? id
  }

  #elements(was: Target | undefined, is: Target, to: Target): void {
    const [before, now] = [was?.ids() ?? [], is.ids()]
    if (this.#steps !== undefined && before.length === now.length && before.every((id, i) => id === now[i])) {
      // Most edits of long lists change one element.
      if (is[$.tag] === tags.rga) for (const id of this.#steps) this.#element(was, is, to, id)
      return
    }
    const [old, all, there] = [new Set(before), new Set(now), new Set(to.ids())]
    for (const id of before) if (!all.has(id) && there.has(this.#idOf(id))) to.deleteById(this.#idOf(id))
    const isBoth = (id: string): boolean => old.has(id) && all.has(id) && there.has(this.#idOf(id))
    this.#move(before.filter(isBoth), now.filter(isBoth), to)
    const isMissing = (id: string | undefined): boolean =>
      id !== undefined && !old.has(id) && !there.has(this.#idOf(id))
    let last: string | undefined
    for (let at = 0; at < now.length; at += 1) {
      const id = now[at] as string
      if (isMissing(id)) {
        const from = at
        // Only texts are long enough for steps of several elements to matter.
        while (is[$.tag] === tags.text && isMissing(now[at + 1])) at += 1
        this.#insert(is, to, last, now.slice(from, at + 1), from)
      } else if (is[$.tag] === tags.rga && this.#steps?.has(id) !== false) this.#element(was, is, to, id)
      if (old.has(id) && !there.has(this.#idOf(id))) continue
      last = this.#idOf(now[at] as string)
    }
  }

  /** Inserts elements that are missing after the one before them. */
  #insert(is: Target, to: Target, last: string | undefined, ids: readonly string[], from: number): void {
    const child = is[$.tag] === tags.rga ? is[$.find](from) : undefined
    if (child === undefined) {
      const content = is[$.tag] === tags.text ? `${is.toJSON()}`.slice(from, from + ids.length) : is.get(from)
      for (const [i, made] of to.insertAfter(last, content).entries()) this.#ids.set(ids[i] as string, made)
      return
    }
    const index = last === undefined ? 0 : (to.indexOf(last) as number) + 1
    const made = to.create(index, specIn(to[$.place].site.types, child[$.tag]) as Spec<Target>)
    this.#ids.set(ids[0] as string, to.idAt(index))
    this.#repeat(undefined, child, made)
  }

  /** What is in an element that was there before. */
  #element(was: Target | undefined, is: Target, to: Target, id: string): void {
    const child = is[$.find](is.indexOf(id) ?? -1)
    if (child !== undefined)
      this.#repeat(was?.[$.find](was.indexOf(id) ?? -1), child, to[$.find](to.indexOf(this.#idOf(id)) ?? -1))
  }

  /** Moves elements, most often one, to where they were moved. */
  #move(before: readonly string[], now: readonly string[], to: Target): void {
    const order = [...before]
    for (let [from, end] = [0, now.length]; ; ) {
      while (from < end && order[from] === now[from]) from += 1
      while (from < end && order[end - 1] === now[end - 1]) end -= 1
      if (from === end) return
      const isDown = order[from] === now[end - 1]
      const moved = (isDown ? now[end - 1] : now[from]) as string
      const next = isDown ? now[end] : order[from]
      to.moveBefore(this.#idOf(moved), next && this.#idOf(next))
      order.splice(order.indexOf(moved), 1)
      order.splice(next === undefined ? order.length : order.indexOf(next), 0, moved)
    }
  }
}
