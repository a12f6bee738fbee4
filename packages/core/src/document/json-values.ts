/**
 * Mergeable JSON without a schema. It is stored as maps, lists and texts, so generic tools can read it. The code that
 * reads, validates, diffs and writes values is in `json/`.
 */

import { isSameJson } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import { isArray, isObject, isScalar, type JsonObject } from '../codec/json-shapes.ts'
import { formatPath } from '../codec/located.ts'
import { refuse } from '../errors.ts'
import type { Container } from '../kernel/container.ts'
import { Handle } from '../kernel/handle.ts'
import { enableAssignments } from '../kernel/lists/assign.ts'
import * as $ from '../kernel/members.ts'
import type { Path } from '../kernel/patch.ts'
import type { FillingSpec, Spec } from '../kernel/spec.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Rga } from '../types/rga.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Text } from '../types/text.ts'
import { checkElements, checkValue } from './json/check-value.ts'
import { below, type Found, isContainer, isList, isMap, jsonOf } from './json/values.ts'
import {
  insertAll,
  LIST,
  MAP,
  replaceMember,
  TEXT,
  unfold,
  unfoldText,
  writeElement,
  writeInto,
  writeMember,
} from './json/write.ts'

/** Declares a field that holds arbitrary JSON: `json<Settings>()`. */
export function json<T extends object = JsonObject>(): Spec<Json<T>> {
  enableAssignments()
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
 * An arbitrary JSON object, addressed by paths of object keys and array indices. Concurrent writes merge by key, and
 * arrays keep all concurrent insertions. @typeParam T the type of the whole object.
 */
export class Json<T extends object = JsonObject> extends Handle {
  readonly #root: OrMap

  constructor(root: OrMap) {
    super()
    this.#root = root
  }

  /** Returns the whole object as plain data. */
  toJSON(): T {
    return this.#root.toJSON() as T
  }

  /** Returns the value at a path as plain data, or undefined if there is none. */
  get(path: Path): JsonValue | undefined {
    return jsonOf(this.#find(checked(path)))
  }

  /** Whether there is a value at a path. */
  has(path: Path): boolean {
    return this.#find(checked(path)) !== undefined
  }

  /**
   * Replaces the value at a path. Only the difference is written, so concurrent edits inside the value are kept. Array
   * elements are matched by `id`, `_id` or `uuid`, or else by content. Missing parent objects are created. Throws
   * `CORE_VALUE_INVALID` for a non-JSON value, `CORE_LIMIT_EXCEEDED` for an oversized one, and `CORE_POSITION_INVALID`
   * for an invalid path.
   */
  set(path: Path, value: JsonValue): void {
    const last = checked(path).at(-1)
    checkValue(value, path, () => this.get(path))
    if (last !== undefined) this.#write(path.slice(0, -1), last, value)
    else if (isObject(value)) writeInto(this.#root, value)
    else refuse('CORE_VALUE_INVALID', 'the root value must be an object')
  }

  #write(above: Path, step: string | number, value: JsonValue): void {
    const whole = this.#find(above)
    const present = below(whole, step)
    if (!isContainer(whole) && isSameJson(jsonOf(present), value)) return
    // If a tuple is stored as one value, keep it atomic, so that concurrent assignments cannot change its length.
    if (isArray(whole) && typeof step === 'number' && present !== undefined && [value, ...whole].every(isScalar)) {
      this.set(above, whole.with(step, value))
      return
    }
    const parent = this.#open(above)
    if (isMap(parent)) writeMember(parent, `${step}`, value)
    else if (!isList(parent) || typeof step !== 'number') misplaced(above, 'an object')
    else if (present !== undefined) writeElement(parent, step, value)
    else insertAll(parent, indexIn(parent, above, step, parent.length), [value])
  }

  /** Like `set`, but computes the new value from the current one. */
  update(path: Path, change: (value: JsonValue | undefined) => JsonValue): void {
    this.set(path, change(this.get(path)))
  }

  /** Removes a key or an element. @returns whether it existed. */
  delete(path: Path): boolean {
    const last = checked(path).at(-1)
    if (last === undefined || !this.has(path)) return false
    const parent = this.#open(path.slice(0, -1))
    if (isList(parent)) parent.delete(last as number)
    else (parent as OrMap).remove(`${last}`)
    return true
  }

  /** Removes all keys. Concurrent writes are kept. */
  clear(): void {
    this.#root.clear()
  }

  /** Inserts values into the array at a path, creating the array if needed. */
  insert(path: Path, index: number, ...values: JsonValue[]): void {
    if (index === undefined && values.length > 0) refuse('CORE_POSITION_INVALID', 'expected an index, got undefined')
    this.#insert(path, index, values)
  }

  /** Appends values to the array at a path, creating the array if needed. */
  push(path: Path, ...values: JsonValue[]): void {
    this.#insert(path, undefined, values)
  }

  #insert(path: Path, index: number | undefined, values: readonly JsonValue[]): void {
    const found = this.#find(checked(path))
    const at = index ?? (isList(found) || isArray(found) ? found.length : 0)
    checkElements(values, path, at)
    const into = this.#list(path)
    insertAll(into, indexIn(into, path, at, into.length), values)
  }

  /** Moves an element of the array at a path. Concurrent edits to the element are kept. */
  move(path: Path, from: number, to: number): void {
    const into = this.#list(checked(path))
    into.move(indexIn(into, path, from, into.length - 1), indexIn(into, path, to, into.length - 1))
  }

  /** Returns the collaborative text at a path, creating it if needed. A plain string is converted to a text. */
  text(path: Path): Text {
    const found = this.#find(checked(path))
    if (isContainer(found) && found[$.tag] === tags.text) return found as Text
    if (found !== undefined && typeof found !== 'string') misplaced(path, 'a string')
    const parent = this.#open(path.slice(0, -1))
    if (!isMap(parent)) misplaced(path.slice(0, -1), 'an object for the text')
    const key = `${path.at(-1)}`
    // Converting the parent may have brought back a text that undo had hidden.
    const member = below(parent, key)
    if (typeof member === 'string') return unfoldText(parent, key, member)
    return (member as Text | undefined) ?? replaceMember(parent, key, TEXT)
  }

  /** Returns the concurrently written values that lost to the current value of a key. */
  conflicts(path: Path): JsonValue[] {
    const parent = this.#find(checked(path).slice(0, -1))
    if (!isMap(parent)) return []
    const key = `${path.at(-1)}`
    const others = parent.writes(key).slice(1)
    return [...others.map(({ value }) => value), ...parent.conflicts(key)]
  }

  #find(path: Path): Found {
    return path.reduce<Found>((at, step) => below(at, step), this.#root)
  }

  #list(path: Path): Rga {
    const found = this.#find(path)
    if (found === undefined) this.set(path, [])
    else if (!isList(found) && !isArray(found)) misplaced(path, 'an array')
    return this.#open(path) as Rga
  }

  /** Returns the container at a path. Creates missing objects and converts plain objects and arrays to containers. */
  #open(path: Path): Container {
    let at: Container = this.#root
    for (const [i, step] of path.entries()) {
      const found = below(at, step)
      if (isContainer(found)) at = found
      else if (isObject(found) || isArray(found)) at = unfold(at as OrMap | Rga, step, found)
      else if (found === undefined && isMap(at)) at = replaceMember(at, `${step}`, MAP)
      else misplaced(path.slice(0, i + 1), 'an object or array')
    }
    return at
  }
}

/** Rejects a path that is not an array. A string would otherwise be treated as one step per character. */
function checked(path: Path): Path {
  if (Array.isArray(path)) return path
  return refuse('CORE_POSITION_INVALID', `expected a path such as ["theme", "color"], got ${JSON.stringify(path)}`)
}

function misplaced(path: Path, expected: string): never {
  return refuse('CORE_POSITION_INVALID', `expected ${expected} at ${formatPath(path)}`)
}

function indexIn(into: Rga, path: Path, index: number, last: number): number {
  if (Number.isInteger(index) && index >= 0 && index <= last) return index
  return refuse('CORE_POSITION_INVALID', `${formatPath([...path, index])} is outside an array of length ${into.length}`)
}
