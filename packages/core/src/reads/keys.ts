/**
 * Names for the parts of a document that selectors read and patches change. Unlike a path, a key names an element of a
 * list or a node of a tree by its id. If two parts happen to have one key, a selector only runs more often.
 */
import { findContainer } from '../document/find.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Patch, Path } from '../kernel/patch.ts'
import type { Spec } from '../kernel/spec.ts'
import type { Struct } from '../types/struct.ts'
import * as tags from '../types/tag-numbers.ts'

/** Suffix of a key: anything in the part. */
export const CONTENT = ''
/** Suffix of a key: the part itself is set or removed, or its elements are inserted, deleted or moved. */
export const SHAPE = '/'
/** Suffix of a key: which members a collection has, and the content of those that are not records. */
export const MEMBERS = '//'

/** A container, or a member of it that has no container. */
export type Part = readonly [container: Container, step?: string | number | undefined]

/** The handle of a record, or of the root. */
export interface RecordHandle {
  readonly [$.parts]: readonly [struct: Struct, spec: Spec]
}

/** The key of a part, followed by those of the parts around it. */
export function keysOf(...[container, step]: Part): string[] {
  const { parent, step: own } = container[$.place]
  const keys = parent === undefined ? [''] : keysOf(parent, own)
  return step === undefined ? keys : [`${keys[0]}/${step}`, ...keys]
}

/** The part at a path, or the first one on the way that does not exist. */
export function partAt(root: object, path: Path, next?: string | number): Part {
  const [struct, spec] = (root as RecordHandle)[$.parts]
  const found = findContainer(struct, path, spec)
  if (found === undefined) return partAt(root, path.slice(0, -1), path.at(-1))
  const { parent } = found[$.place]
  return next === 'children' && parent?.[$.tag] === tags.tree ? [parent] : [found, next]
}

/**
 * The keys of what patches have changed. A later patch may have shifted an index, but then it has changed the shape of
 * the collection, which concerns everybody who has read something in it.
 */
export function changedKeys(root: object, patches: readonly Patch[]): Set<string> {
  const changed = new Set<string>()
  for (const { path } of patches) {
    const part = partAt(root, path)
    const keys = keysOf(...part)
    changed.add(keys[0] + SHAPE).add(keys[1] + MEMBERS)
    for (const key of keys) changed.add(key + CONTENT)
    for (let [at] = part, { parent } = at[$.place]; parent !== undefined; at = parent, { parent } = at[$.place]) {
      if (at[$.tag] !== tags.struct) changed.add(keysOf(parent)[0] + MEMBERS)
    }
  }
  return changed
}
