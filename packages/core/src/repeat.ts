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
import type { Counterparts, Target } from './kernel/repeat-types.ts'
import type { Spec } from './kernel/spec.ts'
import { specIn } from './kernel/spec-in.ts'
import { repeatNodes } from './types/repeat-nodes.ts'
import * as tags from './types/tag-numbers.ts'
import type { Tree } from './types/tree.ts'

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

/** The container of an element of a list. */
function elementOf(list: Target | undefined, id: string): Target | undefined {
  return list?.[$.tag] === tags.rga ? list[$.find](list.indexOf(id) ?? -1) : undefined
}

/** Whether somebody has renewed a key of a seed, whose writes have the time 1. A new edge does so to its nodes. */
function isTouched(map: Target, key: string, value: Target): boolean {
  const writes = map.slots.get(key, value[$.tag])?.state.live() ?? []
  return writes.some(({ time }) => time > 1)
}

const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)

export class RepeatedEdits {
  /** The ids of elements that were made again, by their former ones. */
  readonly #ids: Map<string, string>
  readonly #seed: Counterparts | undefined
  #steps: ReadonlySet<string> | undefined
  /** False once an edit was left out because what it edited is missing. */
  isComplete = true

  /** @param seed for edits of a seed that the document lacks. What they edit is inserted if it has no counterpart. */
  constructor(seed?: Counterparts) {
    this.#seed = seed
    this.#ids = seed?.ids ?? new Map()
  }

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
    if (!field) return
    const former = was?.[$.find](name, tag)
    const target = to[$.childAt](name, tag)
    // A counter keeps the difference, as several devices may count.
    const isRevived = tag > tags.bcounter && target?.isBottom() && this.#revives(former, field)
    this.#repeat(isRevived ? undefined : former, field, target)
  }

  /** Whether content of a seed has to be inserted as a whole if the document lacks it. */
  #revives(was: Target | undefined, is: Target | undefined): boolean {
    return this.#seed !== undefined && !isSame(was, is)
  }

  #renamed<V extends JsonValue>(value: V, at?: Target): V {
    return (this.#seed?.renamed(value, at) ?? value) as V
  }

  #repeat(was: Target | undefined, is: Target, to: Target | undefined): void {
    if (to !== undefined && is[$.tag] === tags.tree) this.#nodes(was, is, to)
    else if (to !== undefined && is[$.tag] === tags.ormap) this.#keys(was, is, to)
    else if (to !== undefined && (is[$.tag] === tags.rga || is[$.tag] === tags.text)) this.#elements(was, is, to)
    else if (isSame(was, is)) return
    else if (to === undefined) this.isComplete = false
    else this.#write(was && this.#renamed(was.toJSON()), this.#renamed(is.toJSON()), was, is, to)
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
      case tags.mvreg:
        // Its key was removed and is there again.
        if (is.isBottom()) to.observedReset()
        // One edit writes one value.
        else to.set(is[$.tag] === tags.lww ? now : ((now as JsonValue[])[0] ?? null))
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
      to.observedReset()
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
    if (!repeatNodes(was as Tree | undefined, is as Tree, to as Tree, content, this.#seed?.nameOf))
      this.isComplete = false
  }

  #keys(was: Target | undefined, is: Target, to: Target): void {
    const keys = new Set(is.keys())
    for (const key of was?.keys() ?? []) if (!keys.has(key)) to.remove(this.#renamed(key))
    for (const key of keys) {
      if (was !== undefined && this.#steps?.has(key) === false) continue
      const value = is[$.find](key) as Target
      const name = this.#renamed(key)
      const isLacking = this.#seed !== undefined && to[$.find](name, value[$.tag]) === undefined
      const former = was?.[$.find](key, value[$.tag])
      // One key may have values of several types, of which the one that was written last shows.
      const hasShown = former !== undefined && was?.[$.find](key)?.[$.tag] === value[$.tag]
      if (hasShown && isSame(former, value) && !(isLacking && isTouched(is, key, value))) continue
      if (value[$.tag] === tags.lww) to.setLww(name, this.#renamed(value.toJSON(), value))
      else {
        const made = to.open(name, specIn(to[$.place].site.types, value[$.tag]) as Spec<Target>)
        // So that the key is there even if the value has no content.
        if (!hasShown || isLacking) made[$.touch]()
        this.#repeat(isLacking ? undefined : former, value, made)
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
      id !== undefined &&
      !there.has(this.#idOf(id)) &&
      (!old.has(id) || this.#revives(elementOf(was, id), elementOf(is, id)))
    let last: string | undefined
    for (let at = 0; at < now.length; at += 1) {
      const id = now[at] as string
      const isInserted = isMissing(id)
      if (isInserted) {
        const from = at
        // Only texts are long enough for steps of several elements to matter.
        while (is[$.tag] === tags.text && isMissing(now[at + 1])) at += 1
        this.#insert(is, to, last, now.slice(from, at + 1), from)
      } else if (is[$.tag] === tags.rga && this.#steps?.has(id) !== false) this.#element(was, is, to, id)
      if (isInserted || there.has(this.#idOf(id))) last = this.#idOf(now[at] as string)
    }
  }

  /** Inserts elements that are missing after the one before them. */
  #insert(is: Target, to: Target, last: string | undefined, ids: readonly string[], from: number): void {
    const child = is[$.tag] === tags.rga ? is[$.find](from) : undefined
    if (child === undefined) {
      const content =
        is[$.tag] === tags.text ? `${is.toJSON()}`.slice(from, from + ids.length) : this.#renamed(is.get(from))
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
    const [former, child, target] = [elementOf(was, id), elementOf(is, id), elementOf(to, this.#idOf(id))]
    if (child !== undefined && (target !== undefined || !isSame(former, child))) this.#repeat(former, child, target)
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
