/** Where containers stand, and which of them have a shared-edit marker (see `shared-edits.ts`). */

import { isMigrationActor } from '../causality/reserved-actors.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Container } from './container.ts'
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
 * The migrations that arrived at an item while it showed only this user's writes. They cannot have overwritten an edit
 * by anyone else, so what they wrote in it counts as this user's.
 */
const adopted = /* @__PURE__ */ new WeakMap<Container, number[]>()

/** The marker that stores an adoption. It is not below the item, which would mark that as shared. */
function adoptionMarker(item: Container, migration: number): Address {
  return [item[$.place].site.actors.id(migration), 0, ...addressOf(item), '', 0]
}

/** Whether an actor is this user, or a migration that was adopted for a container or for one around it. */
export function isSelfIn(container: Container, actor: number): boolean {
  const { site, parent } = container[$.place]
  if (site.selves.has(actor) || adopted.get(container)?.includes(actor)) return true
  if (parent === undefined || !isMigrationActor(site.actors.id(actor))) return false
  return site.joint?.has(adoptionMarker(container, actor)) || isSelfIn(parent, actor)
}

/** To be called before a change is applied to an item of this user. Returns whether it counts as their own. */
export function adoptMigration(item: Container, author: number): boolean {
  if (!isMigrationActor(item[$.place].site.actors.id(author)) || isShared(item)) return false
  settleOthersEdit(item)
  adopted.set(item, [...(adopted.get(item) ?? []), author])
  return true
}

function piecesByAuthor(container: Container): [actor: number, count: number][] {
  const counts = new Map<number, number>()
  container[$.visitAuthors]((actor) => counts.set(actor, (counts.get(actor) ?? 0) + 1))
  return [...counts]
}

/** Whether other users wrote any of what a container shows. */
export function isShared(container: Container, isIgnored?: (actor: number) => boolean | undefined): boolean {
  return piecesByAuthor(container).some(([actor]) => !isSelfIn(container, actor) && !isIgnored?.(actor))
}

/**
 * Elements, values of keys and nodes that another user has edited, with how many pieces this user had in them before.
 * Deleting or restoring leaves no author in the content, but another number. Infinity stands for an unknown one.
 * Markers cost an address each, so only the containers that a stored step needs get one.
 */
const piecesBefore = /* @__PURE__ */ new WeakMap<Container, number>()

function ownPieces(container: Container): number {
  return piecesByAuthor(container).reduce((sum, [actor, count]) => (isSelfIn(container, actor) ? sum + count : sum), 0)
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

/** Marks what the content would not tell after a restart: deletions by other users, and adopted migrations. */
export function persistOthersEdit(container: Container | undefined): void {
  if (container === undefined) return
  for (const actor of adopted.get(container) ?? []) container[$.place].site.joint?.add(adoptionMarker(container, actor))
  if (hasOtherPieces(container) && !isShared(container)) markSharedEdit(container)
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
