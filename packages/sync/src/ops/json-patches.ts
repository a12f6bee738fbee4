/**
 * Applies JSON Merge Patch (RFC 7396) and JSON Patch (RFC 6902) to a map. Untouched values merge with concurrent edits.
 * The cost of a step depends on the data it touches, not on the size of the document.
 */
import { isSameJson, Json, type JsonValue, type OrMap, type Path, type Rga, Struct } from '@joinery/core'
import {
  type Found,
  isArray,
  isList,
  isMap,
  isObject,
  type JsonObject,
  jsonOf,
  spendOnJson,
} from '@joinery/core/internal'
import { OperationError } from './errors.ts'
import { conflict, Pointers, type SeenLists, type Target } from './json-pointer.ts'
import { invalid, member, type Operation, text } from './operation.ts'

export function applyMergePatch(map: OrMap, patch: JsonValue, seenLists: SeenLists): void {
  if (!isObject(patch)) invalid('a merge patch for a map must be an object')
  new Patcher(map, seenLists).merge([], patch)
}

/**
 * Applies a JSON Patch. Throws `PRECONDITION_FAILED` if a `test` fails or a target was removed concurrently.
 * @param isStrict if true, a missing parent is an error, as in the RFC. Otherwise the parent is created.
 */
export function applyJsonPatch(map: OrMap, patch: readonly JsonValue[], seenLists: SeenLists, isStrict: boolean): void {
  const patcher = new Patcher(map, seenLists, isStrict)
  for (const step of patch) {
    if (!isObject(step)) invalid('each JSON Patch operation must be an object')
    patcher.apply(step)
  }
}

class Patcher {
  readonly #data: Json
  readonly #pointers: Pointers

  constructor(map: OrMap, seenLists: SeenLists, isStrict = true) {
    this.#data = new Json(map)
    this.#pointers = new Pointers(map, seenLists, isStrict)
  }

  merge(path: Path, patch: JsonObject): void {
    for (const [key, value] of Object.entries(patch)) {
      const at = [...path, key]
      if (value === null) this.#data.delete(at)
      else if (isObject(value)) {
        const found = this.#pointers.find(at)
        if (!isMap(found) && !isObject(found) && !(found instanceof Struct)) this.#data.set(at, {})
        this.merge(at, value)
      } else {
        this.#data.set(at, value)
        this.#pointers.written(at)
      }
    }
  }

  apply(step: Operation): void {
    const path = text(step, 'path')
    if (step.op === 'add') this.#add(path, member(step, 'value'))
    else if (step.op === 'replace') this.#replace(this.#existing(path), member(step, 'value'))
    else if (step.op === 'remove') this.#removeSeen(path)
    else if (step.op === 'copy') this.#add(path, this.#valueAt(text(step, 'from')))
    else if (step.op === 'move') this.#move(text(step, 'from'), path)
    else if (step.op !== 'test') invalid(`unknown JSON Patch operation "${String(step.op)}"`)
    else if (!isSameJson(member(step, 'value'), this.#valueAt(path))) {
      throw new OperationError('PRECONDITION_FAILED', `JSON Patch test at "${path}" failed: the value does not match`)
    }
  }

  #existing(pointer: string): Target {
    const target = this.#pointers.resolve(pointer)
    if (target.since === 'deleted') conflict(`the element at "${pointer}" was deleted`)
    return target.found === undefined ? this.#pointers.missing(pointer) : target
  }

  #valueAt(pointer: string): JsonValue {
    return read(this.#existing(pointer).found)
  }

  #add(pointer: string, value: JsonValue): void {
    const target = this.#pointers.resolve(pointer, true)
    const { path, parent, seen, plain } = target
    if (!isList(parent) && !isArray(parent)) {
      this.#replace(target, value)
      return
    }
    const index = path.at(-1) as number
    this.#data.insert(path.slice(0, -1), index, value)
    seen?.ids.insert(seen.index, [(parent as Rga).idAt(index)])
    if (plain !== undefined) this.#pointers.written(plain)
  }

  #replace({ path, parent, found, seen, plain }: Target, value: JsonValue): void {
    // A plain array stays plain, because the schema of its map may have no lists.
    const staysPlain = isMap(parent) && isArray(found) && isArray(value) && !isSameJson(found, value)
    if (staysPlain) parent.setLww(`${path.at(-1)}`, value)
    else this.#data.set(path, value)
    seen?.ids.remove(seen.index, 1)
    seen?.ids.insert(seen.index, [(parent as Rga).idAt(path.at(-1) as number)])
    this.#pointers.written(plain ?? path)
  }

  /** Removes a value, unless it is an element that was concurrently deleted or replaced. */
  #removeSeen(pointer: string): void {
    const target = this.#pointers.resolve(pointer)
    if (target.since !== undefined) target.seen?.ids.remove(target.seen.index, 1)
    else if (target.found === undefined) this.#pointers.missing(pointer)
    else this.#remove(target)
  }

  #remove({ path, seen, plain }: Target): void {
    if (path.length === 0) this.#data.clear()
    else this.#data.delete(path)
    seen?.ids.remove(seen.index, 1)
    if (plain !== undefined) this.#pointers.written(plain)
  }

  #move(from: string, to: string): void {
    const source = this.#existing(from)
    if (from === to) return
    if (to.startsWith(`${from}/`)) invalid(`cannot move "${from}" into its own descendant "${to}"`)
    const isElement = isList(source.parent) || isArray(source.parent)
    if (isElement && parentOf(from) === parentOf(to)) this.#moveInArray(source, to)
    else {
      const value = read(source.found)
      this.#remove(source)
      this.#add(to, value)
    }
  }

  /** Moves an element while preserving its identity, so that concurrent edits inside it are kept. */
  #moveInArray({ path, seen, plain }: Target, pointer: string): void {
    const from = path.at(-1) as number
    // Remove the id first, because the destination index refers to the array without the moved element.
    const id = seen?.ids.remove(seen.index, 1)
    const target = this.#pointers.resolve(pointer, true)
    const index = target.path.at(-1) as number
    const isCounted = pointer.endsWith('/-') || (seen !== undefined && index > from)
    this.#data.move(path.slice(0, -1), from, isCounted ? index - 1 : index)
    if (id !== undefined) target.seen?.ids.insert(target.seen.index, id)
    if (plain !== undefined) this.#pointers.written(plain)
  }
}

/** Steps can read a value any number of times, and each copy can double it. */
function read(found: Found): JsonValue {
  const value = jsonOf(found) as JsonValue
  spendOnJson(value)
  return value
}

const parentOf = (pointer: string): string => pointer.slice(0, pointer.lastIndexOf('/'))
