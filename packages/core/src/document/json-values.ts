/**
 * Documents without a schema: any JSON, which merges. It is stored as maps, lists and texts, so every tool that
 * reads these types reads it.
 */
import { difference, isSameJson } from '../codec/difference.ts'
import { isPlain, type JsonValue } from '../codec/json.ts'
import { refuse } from '../errors.ts'
import type { Container } from '../kernel/container.ts'
import { Handle } from '../kernel/handle.ts'
import * as $ from '../kernel/members.ts'
import type { Path } from '../kernel/patch.ts'
import type { FillingSpec, Spec } from '../kernel/spec.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Rga } from '../types/rga.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Text } from '../types/text.ts'
import { list, orMap, text } from './schema.ts'

type JsonObject = { readonly [key: string]: JsonValue }
type JsonArray = readonly JsonValue[]

const MAP: Spec<OrMap> = orMap()
const LIST: Spec<Rga> = list()
const TEXT: Spec<Text> = text()

/** Any JSON as a field of a document: `json<Settings>()`. */
export function json<T extends object = JsonObject>(): Spec<Json<T>> {
  const spec: FillingSpec<Json<T>> = {
    tag: tags.ormap,
    resettable: true,
    inner: [MAP, LIST, TEXT],
    create: (place) => MAP.create(place),
    handle: (container) => new Json<T>(container as OrMap),
    json: (container) => container.toJSON(),
    fill: (container, value) => new Json(container as OrMap).set([], value),
  }
  return spec
}

/**
 * An object of any JSON values. Paths are keys of objects and indices of arrays. What several people write merges by key, and arrays keep what each has
 * added. @typeParam T of the whole object.
 */
export class Json<T extends object = JsonObject> extends Handle {
  readonly #root: OrMap

  constructor(root: OrMap) {
    super()
    this.#root = root
  }

  toJSON(): T {
    return this.#root.toJSON() as T
  }

  /** The value at a path as plain data; undefined where there is none. */
  get(path: Path): JsonValue | undefined {
    const found = path.reduce<Found>((at, step) => below(at, step), this.#root)
    return isContainer(found) ? found.toJSON() : found
  }

  /**
   * Makes the value at a path another one, and writes only the difference, so that the edits of others inside it stay. Objects on the way are made where
   * there are none. Throws `CORE_VALUE_INVALID` for what is not JSON, and `CORE_POSITION_INVALID` where the path leads nowhere.
   */
  set(path: Path, value: JsonValue): void {
    const last = path.at(-1)
    if (last !== undefined) writeAt(this.#open(path.slice(0, -1)), last, value)
    else if (isObject(value)) writeMembers(this.#root, value)
    else refuse('CORE_VALUE_INVALID', 'the whole value is an object')
  }

  /** The same with a function of the present value. */
  update(path: Path, change: (value: JsonValue | undefined) => JsonValue): void {
    this.set(path, change(this.get(path)))
  }

  /** Removes a key or an element. @returns whether it was there. */
  delete(path: Path): boolean {
    const last = path.at(-1)
    const parent =
      last === undefined ? undefined : path.slice(0, -1).reduce<Found>((at, step) => below(at, step), this.#root)
    if (last === undefined || !isContainer(parent) || below(parent, last) === undefined) return false
    if (parent[$.tag] === tags.ormap) (parent as OrMap).remove(`${last}`)
    else (parent as Rga).delete(last as number)
    return true
  }

  /** Whether there is a value at a path. */
  has(path: Path): boolean {
    return this.get(path) !== undefined
  }

  /** Removes all keys. What others write at the same time stays. */
  clear(): void {
    this.#root.clear()
  }

  /** Inserts values into the array at a path, which is made where there is none. */
  insert(path: Path, index: number, ...values: JsonValue[]): void {
    insertAll(this.#list(path), index, values)
  }

  /** Adds values to the end of the array at a path, which is made where there is none. */
  push(path: Path, ...values: JsonValue[]): void {
    this.insert(path, this.#list(path).length, ...values)
  }

  /** Moves an element of the array at a path, with what others edit in it at the same time. */
  move(path: Path, from: number, to: number): void {
    this.#list(path).move(from, to)
  }

  /**
   * The string at a path as a text in which several people can type. It is made where there is none; a plain string becomes one with this call, which
   * only one device should do.
   */
  text(path: Path): Text {
    const key = path.at(-1)
    const parent = this.#open(path.slice(0, -1))
    const found = key === undefined ? parent : below(parent, key)
    if (isContainer(found) && found[$.tag] === tags.text) return found as Text
    if (parent[$.tag] !== tags.ormap || (found !== undefined && typeof found !== 'string')) {
      refuse('CORE_POSITION_INVALID', 'a text is the value of a key')
    }
    const made = replace(parent as OrMap, `${key}`, TEXT)
    if (found !== undefined) made.insert(0, found as string)
    return made
  }

  /** Values that others have written under the same key at the same time, and that do not show. */
  conflicts(path: Path): JsonValue[] {
    const parent = path.slice(0, -1).reduce<Found>((at, step) => below(at, step), this.#root)
    if (!isContainer(parent) || parent[$.tag] !== tags.ormap) return []
    const key = `${path.at(-1)}`
    const others = (parent as OrMap).writes(key).slice(1)
    return [...others.map(({ value }) => value), ...(parent as OrMap).conflicts(key)]
  }

  #list(path: Path): Rga {
    const found = path.reduce<Found>((at, step) => below(at, step), this.#root)
    if (found === undefined) this.set(path, [])
    const made = path.reduce<Found>((at, step) => below(at, step), this.#root)
    return isContainer(made) && made[$.tag] === tags.rga
      ? (made as Rga)
      : refuse('CORE_POSITION_INVALID', 'no array there')
  }

  /** The container at a path. Objects are made where there is nothing. */
  #open(path: Path): Container {
    let at: Container = this.#root
    for (const step of path) {
      const found = below(at, step)
      // An object that was written as one value becomes one that merges. Two people who do so at the same time end with the same keys.
      const isWhole = found === undefined || (!isContainer(found) && isObject(found))
      if (isWhole && at[$.tag] === tags.ormap) writeAt(at, step, (found as JsonValue | undefined) ?? {})
      const next = below(at, step)
      if (!isContainer(next)) refuse('CORE_POSITION_INVALID', `nothing can be below ${JSON.stringify(step)}`)
      at = next
    }
    return at
  }
}

/** What is at a place: a container, a plain value, or nothing. */
type Found = Container | JsonValue | undefined

const isContainer = (found: Found): found is Container =>
  typeof (found as Container | undefined)?.[$.writeState] === 'function'
/** Other objects, such as a `Date`, are refused as values. */
const isObject = (value: JsonValue): value is JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && isPlain(value)

/** The value below another one. Plain values may be arrays and objects that were written with `setLww`. */
function below(at: Found, step: string | number): Found {
  if (!isContainer(at)) {
    return typeof at === 'object' && at !== null && Object.hasOwn(at, step) ? (at as JsonObject)[step] : undefined
  }
  if (at[$.tag] === tags.rga) return typeof step === 'number' ? ((at as Rga).get(step) as Found) : undefined
  if (at[$.tag] !== tags.ormap) return undefined
  const found = (at as OrMap)[$.find](step)
  return found?.[$.tag] === tags.lww ? (at as OrMap).getLww(`${step}`) : found
}

/** The type that a value is stored as; undefined for a plain one. */
function specFor(value: JsonValue): Spec<Container> | undefined {
  if (Array.isArray(value)) return LIST
  return isObject(value) ? MAP : undefined
}

/** Makes a container of a type under a key, in place of everything that is there. */
function replace<C extends Container>(map: OrMap, key: string, spec: Spec<C>): C {
  map.remove(key)
  const made = map.open(key, spec)
  // So that an empty one is there, too.
  made[$.touch]()
  return made
}

function writeAt(parent: Container, step: string | number, value: JsonValue): void {
  const found = below(parent, step)
  const spec = specFor(value)
  if (
    isContainer(found) &&
    (spec === undefined ? found[$.tag] === tags.text && typeof value === 'string' : found[$.tag] === spec.tag)
  ) {
    writeInto(found, value)
  } else if (parent[$.tag] === tags.ormap) {
    // An array that was written as one value stays one: if two people made a list of it, they would have its elements twice.
    if (Array.isArray(found) && Array.isArray(value)) {
      if (!isSameJson(found, value)) (parent as OrMap).setLww(`${step}`, value)
    } else if (spec !== undefined) writeInto(replace(parent as OrMap, `${step}`, spec), value)
    else if (isContainer(found) || !isSameJson(found, value)) {
      if (isContainer(found)) (parent as OrMap).remove(`${step}`)
      ;(parent as OrMap).setLww(`${step}`, value)
    }
  } else if (parent[$.tag] === tags.rga && typeof step === 'number') {
    if (!isContainer(found) && found !== undefined && isSameJson(found, value)) return
    if (found !== undefined) (parent as Rga).delete(step)
    insertAt(parent as Rga, step, value)
  } else refuse('CORE_POSITION_INVALID', `nothing can be at ${JSON.stringify(step)}`)
}

function writeInto(container: Container, value: JsonValue): void {
  if (container[$.tag] === tags.ormap) writeMembers(container as OrMap, value as JsonObject)
  else if (container[$.tag] === tags.rga) writeItems(container as Rga, value as JsonArray)
  else (container as Text).set(value as string)
}

function writeMembers(map: OrMap, members: JsonObject): void {
  for (const key of map.keys()) if (!Object.hasOwn(members, key)) map.remove(key)
  for (const [key, value] of Object.entries(members)) writeAt(map, key, value)
}

/** Elements that both begin or end with stay. Those between are changed in place as long as there are some on both sides. */
function writeItems(into: Rga, items: JsonArray): void {
  const present = into.toJSON() as JsonArray
  const { start, end } = difference(present, items, isSameJson)
  const [old, fresh] = [present.length - end - start, items.length - end - start]
  for (let i = 0; i < Math.min(old, fresh); i += 1) writeAt(into, start + i, items[start + i] as JsonValue)
  if (old > fresh) into.delete(start + fresh, old - fresh)
  insertAll(into, start + old, items.slice(start + old, start + fresh))
}

/** Plain values that follow each other go in together. */
function insertAll(into: Rga, index: number, values: JsonArray): void {
  let from = 0
  for (const [i, value] of values.entries()) {
    if (specFor(value) === undefined) continue
    if (i > from) into.insertAll(index + from, values.slice(from, i))
    insertAt(into, index + i, value)
    from = i + 1
  }
  if (from < values.length) into.insertAll(index + from, values.slice(from))
}

function insertAt(into: Rga, index: number, value: JsonValue): void {
  const spec = specFor(value)
  if (spec === undefined) into.insert(index, value)
  else writeInto(into.create(index, spec), value)
}
