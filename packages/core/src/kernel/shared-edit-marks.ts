/** Where containers stand, and which of them have a shared-edit marker (see `shared-edits.ts`). */
import type { JsonValue } from '../codec/json.ts'
import { type Container, isShared } from './container.ts'
import * as $ from './members.ts'
import type { Address } from './shared-edits.ts'

export function addressOf(container: Container): Address {
  const address: (string | number)[] = []
  for (let child = container; child[$.place].parent !== undefined; child = child[$.place].parent) {
    const { parent, step } = child[$.place]
    address.push(child[$.tag], parent[$.stepName]?.(step) ?? step)
  }
  return address.reverse()
}

/**
 * Elements, values of keys and nodes that another user has edited, with how many pieces this user had in them before.
 * Deleting or restoring leaves no author in the content, but another number. Infinity stands for an unknown one.
 * Markers cost an address each, so only the containers that a stored step needs get one.
 */
const piecesBefore = /* @__PURE__ */ new WeakMap<Container, number>()

function ownPieces(container: Container): number {
  const { selves } = container[$.place].site
  let count = 0
  container[$.visitAuthors]((actor) => {
    if (selves.has(actor)) count += 1
  })
  return count
}

function hasOtherPieces(container: Container): boolean {
  const before = piecesBefore.get(container)
  return before === Number.POSITIVE_INFINITY || (before !== undefined && ownPieces(container) !== before)
}

/** @param counts whether the edit is yet to be applied, and counting is worth reading all of the container once. */
export function noteOthersEdit(container: Container, counts = false): void {
  if (!piecesBefore.has(container))
    piecesBefore.set(container, counts ? ownPieces(container) : Number.POSITIVE_INFINITY)
}

/**
 * To be called before a local edit changes the number of pieces. What two users edit in turn is not counted again.
 * @returns whether there was a count.
 */
export function settleOthersEdit(container: Container): boolean {
  if (!Number.isFinite(piecesBefore.get(container))) return false
  if (hasOtherPieces(container) || isShared(container)) piecesBefore.set(container, Number.POSITIVE_INFINITY)
  else piecesBefore.delete(container)
  return true
}

/** Gives a container a marker if nothing else would tell after a restart that another user has deleted in it. */
export function persistOthersEdit(container: Container | undefined): void {
  if (container !== undefined && hasOtherPieces(container) && !isShared(container)) markSharedEdit(container)
}

/** Whether a container, or an element of a set, has an edit by another user that its content does not show. */
export function isSharedEdit(container: Container, ...element: string[]): boolean {
  if (element.length === 0 && hasOtherPieces(container)) return true
  const { joint } = container[$.place].site
  return joint?.isEmpty === false && joint.has([...addressOf(container), ...element])
}

/** Whether undo must keep what it would otherwise delete, because of a shared edit in it. */
export function isKeptByUndo(container: Container, ...element: string[]): boolean {
  return container[$.place].site.joint?.isRedoing !== true && isSharedEdit(container, ...element)
}

/** Marks a container, or an element of a set, that undo has just restored. */
export function markSharedEdit(container: Container, ...element: string[]): void {
  container[$.place].site.joint?.add([...addressOf(container), ...element])
}

/** Removes the marker of a container or element that is deleted or made anew: what stands there from now on is something else. */
export function unmarkSharedEdit(container: Container, ...element: string[]): void {
  if (element.length === 0) piecesBefore.delete(container)
  const { joint } = container[$.place].site
  if (joint?.isEmpty === false) joint.delete([...addressOf(container), ...element])
}

/** A copy of a container, from which `paste` makes it again, and whether others had edited the original. */
export type ContainerCopy = [tag: number, copied: JsonValue, shared: boolean]

export function copyOf(container: Container): ContainerCopy {
  return [container[$.tag], container[$.copy](), isShared(container) || isSharedEdit(container)]
}
