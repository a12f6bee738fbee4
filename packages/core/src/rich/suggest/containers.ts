/** Suggested containers: what somebody wants blocks to stand in, such as a list, with the ids that its containers have, or get when it is accepted. */
import type { JsonValue } from '../../codec/json.ts'
import { isSameHead, readHead, type Wrapper } from '../blocks.ts'
import type { Containers } from '../containers.ts'

/** A container with its id. */
export interface NamedWrapper extends Wrapper {
  readonly ref: string
}

export interface Surrounded {
  /** The containers around a block now; undefined for a new one. */
  readonly present: readonly Wrapper[] | undefined
  /** Those that it shall have, as an editor names them. */
  readonly wanted: readonly Wrapper[]
}

/** Finds out which of the containers that blocks shall have are there already. The others get new ids. */
export function nameContainers(blocks: readonly Surrounded[], newId: () => string): NamedWrapper[][] {
  const ids = new Map<unknown, string>()
  const taken = new Map<string, { readonly ref: unknown; readonly at: number }>()
  // Containers that are named by their ids stay themselves, and no other one takes their place.
  for (const { wanted } of blocks) for (const { ref } of wanted) if (typeof ref === 'string') ids.set(ref, ref)
  for (const [at, { present = [], wanted }] of blocks.entries()) {
    for (const [depth, wrapper] of wanted.entries()) {
      const there = present[depth]
      if (typeof there?.ref !== 'string' || !isSameHead(there, wrapper)) break
      const { ref } = wrapper
      const other = taken.get(there.ref)
      // Neighbours in one container would show in one.
      const isApart = other !== undefined && other.ref !== ref && other.at === at - 1
      if (isApart || (ids.get(ref) ?? there.ref) !== there.ref || (ref !== there.ref && ids.has(there.ref))) break
      ids.set(ref, there.ref)
      taken.set(there.ref, { ref, at })
    }
  }
  const idOf = (ref: unknown): string => {
    const id = ids.get(ref) ?? newId()
    ids.set(ref, id)
    return id
  }
  return blocks.map(({ wanted }) => wanted.map(({ ref, type, attrs = {} }) => ({ ref: idOf(ref), type, attrs })))
}

/**
 * A suggestion puts blocks into containers, and changes none of those. So one that shall have another type, other
 * attributes or another parent loses its id, with all below it.
 */
export function withoutChangedIds(containers: Containers, paths: readonly (readonly Wrapper[])[]): Wrapper[][] {
  const renewed = new Map<unknown, Wrapper>()
  return paths.map((path) => {
    let isChanged = false
    return path.map((wrapper, depth) => {
      const stored = containers.around(typeof wrapper.ref === 'string' ? wrapper.ref : undefined)
      const own = stored.at(-1)
      isChanged ||= own === undefined || !isSameHead(own, wrapper) || stored.at(-2)?.ref !== path[depth - 1]?.ref
      if (own === undefined || !isChanged) return wrapper
      const fresh = renewed.get(wrapper.ref) ?? { ...wrapper, ref: {} }
      renewed.set(wrapper.ref, fresh)
      return fresh
    })
  })
}

/** Such as `listItem`, `list_item` and `taskItem`. */
export const isItem = (wrapper: Wrapper | undefined): boolean => /item$/i.test(wrapper?.type ?? '')

export function isSamePath(a: readonly Wrapper[], b: readonly Wrapper[]): boolean {
  return a.length === b.length && a.every(({ ref }, i) => ref === b[i]?.ref)
}

/** The containers as they would be: those that are there may have changed since. */
export function presentPath(containers: Containers, path: readonly NamedWrapper[]): readonly Wrapper[] {
  const known = path.findLastIndex(({ ref }) => containers.has(ref))
  return [...containers.around(path[known]?.ref), ...path.slice(known + 1)]
}

/** Makes those that are not there. Answers the innermost. */
export function makePath(containers: Containers, path: readonly NamedWrapper[]): string | undefined {
  let around: string | undefined
  for (const wrapper of path) {
    if (!containers.has(wrapper.ref)) containers.update(wrapper.ref, wrapper, around)
    around = wrapper.ref
  }
  return around
}

/** Reads what anybody may have written; undefined for what is no path. */
export function readPath(value: JsonValue | undefined): readonly NamedWrapper[] | undefined {
  if (!Array.isArray(value)) return undefined
  const path = value.flatMap((each: JsonValue): NamedWrapper[] => {
    const head = readHead(each)
    const { ref } = (each ?? {}) as { readonly ref?: unknown }
    return !head || typeof ref !== 'string' ? [] : [{ ref, ...head }]
  })
  return path.length === value.length ? path : undefined
}
