/**
 * Dependency keys for the parts of a document that selectors read and patches change. Unlike a path, a key identifies
 * list elements and tree nodes by id. A key collision only makes a selector run more often.
 */

import { findContainer } from '../document/find.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Patch, Path } from '../kernel/patch.ts'
import * as tags from '../kernel/tags.ts'
import { recordOf, type StoredRecord } from './records.ts'

/** Key suffix that matches any change inside a value. */
export const CONTENT = ''
/** Key suffix that matches setting or removing a value, or inserting, deleting or moving its elements. */
export const SHAPE = '/'
/** Key suffix that matches changes to a collection's membership, or to members that are not records. */
export const MEMBERS = '//'

/** A container, or a plain value inside one. */
export type Part = readonly [container: Container, step?: string | number | undefined]

/** Returns the dependency key of a container or plain value, followed by the keys of its ancestors. */
export function keysOf(...[container, step]: Part): string[] {
  const { parent, step: own } = container[$.place]
  const keys = parent === undefined ? [''] : keysOf(parent, own)
  return step === undefined ? keys : [`${keys[0]}/${step}`, ...keys]
}

/** Resolves a path to a container or plain value, stopping at the first step that does not exist. */
export function partAt(root: object, path: Path, next?: string | number): Part {
  const [struct, spec] = recordOf(root) as StoredRecord
  const found = findContainer(struct, path, spec)
  if (found === undefined) return partAt(root, path.slice(0, -1), path.at(-1))
  const { parent } = found[$.place]
  return next === 'children' && parent !== undefined && parent[$.tag] === tags.tree ? [parent] : [found, next]
}

/**
 * Returns the keys that patches invalidate. An index in a path may be stale if a later patch shifted it. That is
 * safe: the later patch invalidates the collection's `SHAPE` key, and so every selector that read from the
 * collection.
 */
export function changedKeys(root: object, patches: readonly Patch[]): Set<string> {
  // Always invalidate the root: some changes, such as purging a deleted node, emit no patches.
  const changed = new Set([CONTENT])
  for (const { path } of patches) {
    const part = partAt(root, path)
    const keys = keysOf(...part)
    changed.add(keys[0] + SHAPE).add(keys[1] + MEMBERS)
    for (const key of keys) changed.add(key + CONTENT)
    addMisfits(part[0], changed)
  }
  return changed
}

/** Invalidates each enclosing collection whose changed element is not a record. Only records track their reads. */
function addMisfits(container: Container, changed: Set<string>): void {
  const { parent } = container[$.place]
  if (parent === undefined) return
  if (container[$.tag] !== tags.struct && parent[$.tag] !== tags.struct) changed.add(keysOf(parent)[0] + MEMBERS)
  addMisfits(parent, changed)
}
