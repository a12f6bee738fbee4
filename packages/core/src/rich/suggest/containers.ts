/** Suggestions that wrap blocks in containers, such as a list. New containers get their ids in advance. */
import type { JsonValue } from '../../codec/json.ts'
import { isSameHead, readHead, type Wrapper } from '../blocks.ts'
import type { Containers } from '../containers.ts'

/** A container with its id. */
export interface NamedWrapper extends Wrapper {
  readonly ref: string
}

export interface Surrounded {
  /** The block's current containers; undefined for a new block. */
  readonly present: readonly Wrapper[] | undefined
  /** The block's wanted containers, as identified by the editor. */
  readonly wanted: readonly Wrapper[]
}

/** Matches the wanted containers with existing ones, and assigns new ids to the rest. */
export function nameContainers(blocks: readonly Surrounded[], newId: () => string): NamedWrapper[][] {
  const ids = new Map<unknown, string>()
  const taken = new Map<string, { readonly ref: unknown; readonly at: number }>()
  // Containers given by id keep that id, and no other container may claim it.
  for (const { wanted } of blocks) for (const { ref } of wanted) if (typeof ref === 'string') ids.set(ref, ref)
  for (const [at, { present = [], wanted }] of blocks.entries()) {
    for (const [depth, wrapper] of wanted.entries()) {
      const there = present[depth]
      if (typeof there?.ref !== 'string' || !isSameHead(there, wrapper)) break
      const { ref } = wrapper
      const other = taken.get(there.ref)
      // Adjacent containers must not get the same id, or they would be displayed as one.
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
 * A suggestion can move blocks between containers, but not modify a container. A container whose type, attributes or
 * parent would change therefore loses its id, as do its descendants.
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

/** Whether a container is a list item, such as `listItem`, `list_item` or `taskItem`. */
export const isItem = (wrapper: Wrapper | undefined): boolean => /item$/i.test(wrapper?.type ?? '')

export function isSamePath(a: readonly Wrapper[], b: readonly Wrapper[]): boolean {
  return a.length === b.length && a.every(({ ref }, i) => ref === b[i]?.ref)
}

/** Updates a suggested container path with the current state of the containers that already exist. */
export function presentPath(containers: Containers, path: readonly NamedWrapper[]): readonly Wrapper[] {
  const known = path.findLastIndex(({ ref }) => containers.has(ref))
  return [...containers.around(path[known]?.ref), ...path.slice(known + 1)]
}

/** Creates the missing containers of a path, and returns the id of the innermost one. */
export function makePath(containers: Containers, path: readonly NamedWrapper[]): string | undefined {
  let around: string | undefined
  for (const wrapper of path) {
    if (!containers.has(wrapper.ref)) containers.update(wrapper.ref, wrapper, around)
    around = wrapper.ref
  }
  return around
}

/** Parses a container path from untrusted data. Returns undefined if it is malformed. */
export function readPath(value: JsonValue | undefined): readonly NamedWrapper[] | undefined {
  if (!Array.isArray(value)) return undefined
  const path = value.flatMap((each: JsonValue): NamedWrapper[] => {
    const head = readHead(each)
    const { ref } = (each ?? {}) as { readonly ref?: unknown }
    return !head || typeof ref !== 'string' ? [] : [{ ref, ...head }]
  })
  return path.length === value.length ? path : undefined
}
