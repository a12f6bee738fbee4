/** Container addresses and their shared-edit markers (see `shared-edits.ts`). */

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
 * Per item, the migrations that were applied while it contained only the local user's writes. They cannot have
 * overwritten anyone else's edit, so undo adopts their writes as the local user's.
 */
const adopted = /* @__PURE__ */ new WeakMap<Container, number[]>()

/** Returns the marker address for an adopted migration: outside the item, so the item is not marked as shared. */
function adoptionMarker(item: Container, migration: number): Address {
  return [item[$.place].site.actors.id(migration), 0, ...addressOf(item), '', 0]
}

/** Whether an actor is the local user, or a migration adopted for this container or one of its ancestors. */
export function isSelfIn(container: Container, actor: number): boolean {
  const { site, parent } = container[$.place]
  if (site.selves.has(actor) || adopted.get(container)?.includes(actor)) return true
  if (parent === undefined || !isMigrationActor(site.actors.id(actor))) return false
  return site.joint?.has(adoptionMarker(container, actor)) || isSelfIn(parent, actor)
}

/** Call before applying a change to the local user's item. Returns true if it is a migration that undo adopts. */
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

/** Whether other users wrote any of a container's visible content. */
export function isShared(container: Container, isIgnored?: (actor: number) => boolean | undefined): boolean {
  return piecesByAuthor(container).some(([actor]) => !isSelfIn(container, actor) && !isIgnored?.(actor))
}

/**
 * For each element, map value or node that another user has edited: how many pieces of it the local user had authored
 * before (Infinity if unknown). A deletion or restoration leaves no author in the content, but changes this count. Each
 * marker stores a full address, so only containers needed by a stored undo step get one.
 */
const piecesBefore = /* @__PURE__ */ new WeakMap<Container, number>()

function ownPieces(container: Container): number {
  return piecesByAuthor(container).reduce((sum, [actor, count]) => (isSelfIn(container, actor) ? sum + count : sum), 0)
}

function hasOtherPieces(container: Container): boolean {
  const before = piecesBefore.get(container)
  return before === Number.POSITIVE_INFINITY || (before !== undefined && ownPieces(container) !== before)
}

/** Records another user's edit. `counts` also measures the local user's content (O(size), only before the edit). */
export function noteOthersEdit(container: Container, counts = false): void {
  if (!piecesBefore.has(container))
    piecesBefore.set(container, counts ? ownPieces(container) : Number.POSITIVE_INFINITY)
}

/**
 * Call before a local edit invalidates `piecesBefore`. A container that both users have edited is not counted again.
 * @returns whether a count was recorded.
 */
export function settleOthersEdit(container: Container): boolean {
  if (!Number.isFinite(piecesBefore.get(container))) return false
  if (hasOtherPieces(container) || isShared(container)) piecesBefore.set(container, Number.POSITIVE_INFINITY)
  else piecesBefore.delete(container)
  return true
}

/** Adds markers for facts that a restart would otherwise lose: deletions by other users, and adopted migrations. */
export function persistOthersEdit(container: Container | undefined): void {
  if (container === undefined) return
  for (const actor of adopted.get(container) ?? []) container[$.place].site.joint?.add(adoptionMarker(container, actor))
  if (hasOtherPieces(container) && !isShared(container)) markSharedEdit(container)
}

/** Whether another user has edited a container or set element without leaving authored content in it. */
export function isSharedEdit(container: Container, ...element: string[]): boolean {
  if (element.length === 0 && hasOtherPieces(container)) return true
  const { joint } = container[$.place].site
  return joint?.isEmpty === false && joint.has([...addressOf(container), ...element])
}

/** Whether undo must keep a container or set element because another user has edited it. */
export function isKeptByUndo(container: Container, ...element: string[]): boolean {
  return container[$.place].site.joint?.isRedoing !== true && isSharedEdit(container, ...element)
}

/** Marks a container or set element as edited by other users, so that undo will not delete it. */
export function markSharedEdit(container: Container, ...element: string[]): void {
  container[$.place].site.joint?.add([...addressOf(container), ...element])
}

/** Removes the marker of a deleted or recreated container or element, so that its successor does not inherit it. */
export function unmarkSharedEdit(container: Container, ...element: string[]): void {
  if (element.length === 0) piecesBefore.delete(container)
  const { joint } = container[$.place].site
  if (joint?.isEmpty === false) joint.delete([...addressOf(container), ...element])
}

/** A container's type tag, its content for `paste`, and whether other users had edited it. */
export type ContainerCopy = [tag: number, copied: JsonValue, shared: boolean]

export function copyOf(container: Container): ContainerCopy {
  return [container[$.tag], container[$.copy](), isShared(container) || isSharedEdit(container)]
}
