/**
 * Resolves JSON Pointers (RFC 6901) in a map, reading only the values along the path. If the client saw an earlier
 * version, indices are translated through the element ids of that version.
 */
import { limits, type OrMap, type Path, type Rga } from '@joinery/core'
import {
  below,
  type Found,
  isArray,
  isList,
  isMap,
  isObject,
  sawAllInsertions,
  sawElement,
  sawValue,
  spend,
} from '@joinery/core/internal'
import { OperationError } from './errors.ts'
import type { IdList } from './id-list.ts'
import { invalid } from './operation.ts'
import { idsOf, type SeenIds } from './sequence-operations.ts'

/** Returns a list's element ids as the client saw them. Undefined if the client saw the current version. */
export type SeenLists = ((list: Rga) => SeenIds) | undefined

/** The result of resolving a pointer. */
export interface Target {
  /** The path with current indices. For a new or deleted element, it ends with the index the element would have. */
  readonly path: Path
  /** The value's parent; undefined for the root, or if the parent has yet to be created. */
  readonly parent: Found
  readonly found: Found
  /** The element ids that the client saw, and the target's index among them. Set if the list may have changed. */
  readonly seen?: { readonly ids: IdList; readonly index: number }
  /** Whether others have since deleted the element, or assigned another value to it. */
  readonly since?: 'deleted' | 'replaced'
  /** The path of the outermost plain object or array along the pointer. An edit turns it into a container. */
  readonly plain?: Path
}

/** Splits a pointer, and decodes its tokens. Throws `LIMIT_EXCEEDED` if it is deeper than any value can be. */
export function pointerTokens(pointer: string): string[] {
  const depthMax = limits.containerDepthMax + limits.jsonDepthMax
  const [, ...tokens] = pointer.split('/', depthMax + 2)
  if (tokens.length > depthMax) {
    throw new OperationError('LIMIT_EXCEEDED', `a JSON pointer can have at most ${depthMax} segments`)
  }
  spend(tokens.length / 16 + pointer.length / 64)
  // With many escapes, `replaceAll` is several times slower.
  return tokens.map((token) => (token.includes('~') ? token.split('~1').join('/').split('~0').join('~') : token))
}

/** Whether the current request created a list. Tracked only for lists that are absent from the client's version. */
const isOwn = new WeakMap<SeenIds, boolean>()

export class Pointers {
  readonly #root: OrMap
  readonly #seenLists: SeenLists
  readonly #isStrict: boolean

  constructor(root: OrMap, seenLists: SeenLists, isStrict: boolean) {
    this.#isStrict = isStrict
    this.#root = root
    this.#seenLists = seenLists
  }

  /** @param inserts whether the last index of the pointer is an insertion position. */
  resolve(pointer: string, inserts = false): Target {
    if (pointer !== '' && !pointer.startsWith('/'))
      invalid(`expected a JSON pointer starting with "/", got "${pointer}"`)
    const tokens = pointerTokens(pointer)
    let at: Target = { path: [], parent: undefined, found: this.#root }
    for (const [i, token] of tokens.entries()) {
      const above = (): string => pointer.split('/', i + 1).join('/')
      if (at.since !== undefined) conflict(`the element at "${above()}" was ${at.since}`)
      const isCreated = inserts && !this.#isStrict && token !== '-' && typeof at.path.at(-1) === 'string'
      if (at.found === undefined && !isCreated) this.missing(above())
      const isPlain = isArray(at.found) || isObject(at.found)
      const plain = at.plain ?? (isPlain ? at.path : undefined)
      const next = this.#step(at, token, inserts && i === tokens.length - 1, above)
      at = { ...next, ...(plain && { plain }) }
    }
    return at
  }

  /** Throws the error for a pointer whose target does not exist. */
  missing(pointer: string): never {
    const message = `there is no value at "${pointer}"`
    if (this.#seenLists === undefined) invalid(message)
    throw new OperationError('PRECONDITION_FAILED', `${message} in the current version`)
  }

  #step(at: Target, name: string, inserts: boolean, pointer: () => string): Target {
    const { found: parent, path } = at
    if (parent === undefined) return { path: [...path, name], parent, found: undefined }
    if (isMap(parent) || isObject(parent)) return { path: [...path, name], parent, found: below(parent, name) }
    if (!isList(parent) && !isArray(parent)) invalid(`expected an object or array at "${pointer()}"`)
    if (name !== '-' && !/^(0|[1-9]\d*)$/.test(name)) invalid(`expected an index after "${pointer()}", got "${name}"`)
    const isKnown = isList(parent) ? this.#isKnown(parent) : this.#sawPlain(at.plain ?? path)
    if (!isKnown && (name !== '-' || isArray(parent))) conflict(`the array at "${pointer()}" was rewritten`)
    const seen = isList(parent) ? this.#seenLists?.(parent) : undefined
    if (name === '-') {
      const ids = seen?.isNew ? undefined : seen?.ids
      return {
        path: [...path, parent.length],
        parent,
        found: undefined,
        ...(ids && { seen: { ids, index: ids.length } }),
      }
    }
    const index = Number(name)
    if (seen === undefined || seen.isNew) return { path: [...path, index], parent, found: below(parent, index) }
    const ids = idsOf(seen)
    if (index >= ids.length + (inserts ? 1 : 0)) {
      throw new OperationError('POSITION_INVALID', `"${pointer()}/${name}" is outside an array of length ${ids.length}`)
    }
    return (inserts ? placeIn : elementIn)(parent as Rga, path, { ids, index })
  }

  #isKnown(list: Rga): boolean {
    const seen = this.#seenLists?.(list)
    if (!seen?.isNew) return true
    if (!isOwn.has(seen)) isOwn.set(seen, sawAllInsertions(list))
    return isOwn.get(seen) === true
  }

  /** Whether the client saw a plain array's current value. Without element ids, stale indices cannot be translated. */
  #sawPlain(path: Path): boolean {
    if (this.#seenLists === undefined) return true
    return sawValue(this.find(path.slice(0, -1)) as OrMap | Rga, path.at(-1) as string | number)
  }

  /** Returns the value at a path whose indices refer to the current version. */
  find(path: Path): Found {
    return path.reduce<Found>((at, step) => below(at, step), this.#root)
  }

  /** Records that the request replaced the value at a path, so that later indices refer to the new value. */
  written(path: Path): void {
    if (this.#seenLists !== undefined) this.#renew(this.find(path))
  }

  #renew(found: Found): void {
    if (isMap(found)) for (const key of found.keys()) this.#renew(below(found, key))
    if (!isList(found)) return
    const own = found.ids().flatMap((id, index) => (sawElement(found, index) ? [[id, index] as const] : []))
    const { ids, isNew } = this.#seenLists?.(found) ?? {}
    if (ids !== undefined && !isNew) {
      ids.remove(0, ids.length)
      ids.insert(
        0,
        own.map(([id]) => id),
      )
    }
    for (const [, index] of own) this.#renew(below(found, index))
  }
}

type Seen = NonNullable<Target['seen']>

function elementIn(list: Rga, path: Path, seen: Seen): Target {
  const id = seen.ids.at(seen.index) as string
  const index = list.indexOf(id)
  const at = { path: [...path, index ?? list.resolveCursor(`<${id}`)], parent: list, seen }
  if (index === undefined) return { ...at, found: undefined, since: 'deleted' }
  return { ...at, found: below(list, index), ...(!sawValue(list, index) && { since: 'replaced' }) }
}

/** Translates an insertion index to the current version, keeping it after the element that the client saw before it. */
function placeIn(list: Rga, path: Path, seen: Seen): Target {
  const before = seen.index === 0 ? undefined : elementIn(list, [], { ids: seen.ids, index: seen.index - 1 })
  const index = before === undefined ? 0 : (before.path[0] as number) + (before.since === 'deleted' ? 0 : 1)
  return { path: [...path, index], parent: list, found: undefined, seen }
}

export function conflict(what: string): never {
  throw new OperationError('PRECONDITION_FAILED', `${what} after the version in "since": read the document again`)
}
