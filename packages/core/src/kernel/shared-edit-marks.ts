/** Tracks which containers other users have edited, so that undo does not delete them (see `shared-edits.ts`). */

import { dotActor } from '../causality/dot.ts'
import { isMigrationActor } from '../causality/reserved-actors.ts'
import type { JsonValue } from '../codec/json.ts'
import { addressOf } from './addresses.ts'
import type { Container } from './container.ts'
import * as $ from './members.ts'
import { type Address, SharedEdits } from './shared-edits.ts'

/**
 * For each container, the migrations that ran while it held only the local user's writes. They cannot have overwritten
 * another user's edit, so undo adopts them: it treats their writes as the local user's.
 */
const adopted = /* @__PURE__ */ new WeakMap<Container, number[]>()

/** Returns undefined unless the document has an undo manager. */
function marksOf(container: Container): SharedEdits | undefined {
  const { joint } = container[$.place].site
  if (joint) joint.marks ??= new SharedEdits(joint.stored)
  return joint?.marks
}

/**
 * Returns the address that records an adopted migration. It lies outside `item`, because a marker inside would flag
 * `item` as edited by other users.
 */
function adoptionMarker(item: Container, migration: number): Address {
  return [item[$.place].site.actors.id(migration), 0, ...addressOf(item), '', 0]
}

/**
 * Whether an actor is the local user, or a migration adopted for this container or one of its ancestors. The content of
 * a converted value counts too, because undo of the conversion brings the value back.
 */
export function isSelfIn(container: Container, actor: number): boolean {
  const { site, parent } = container[$.place]
  if (site.selves.has(actor) || site.isDerived(actor) || adopted.get(container)?.includes(actor)) return true
  if (!parent || !isMigrationActor(site.actors.id(actor))) return false
  return marksOf(container)?.has(adoptionMarker(container, actor)) || isSelfIn(parent, actor)
}

/**
 * Makes undo treat a migration's writes to `item` as the local user's. Call before applying the change. Returns false
 * if `author` is not a migration, or if other users have written to `item`.
 */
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

export const hasContent = (container: Container): boolean => piecesByAuthor(container).length > 0

/** Whether other users wrote any of a container's visible content. */
export function isShared(container: Container, isIgnored?: (actor: number) => boolean | undefined): boolean {
  return piecesByAuthor(container).some(([actor]) => !isSelfIn(container, actor) && !isIgnored?.(actor))
}

/**
 * Maps each list element, map value or tree node that another user has edited to its `ownPieces` count before the edit,
 * or Infinity if unknown. A changed count reveals deletions and restorations, which record no author. Shared-edit
 * markers each store a full address, so they are created only when a stored undo step needs them.
 */
const piecesBefore = /* @__PURE__ */ new WeakMap<Container, number>()

function ownPieces(container: Container): number {
  return piecesByAuthor(container).reduce((sum, [actor, count]) => (isSelfIn(container, actor) ? sum + count : sum), 0)
}

function hasOtherPieces(container: Container): boolean {
  const before = piecesBefore.get(container)
  return before === Infinity || (before !== undefined && ownPieces(container) !== before)
}

/**
 * Records that another user has edited a container.
 * @param counts whether to also count the local user's content, in O(size). Valid only before the edit is applied.
 */
export function noteOthersEdit(container: Container, counts = false): void {
  if (!piecesBefore.has(container)) piecesBefore.set(container, counts ? ownPieces(container) : Infinity)
}

/**
 * Decides from `piecesBefore` whether other users have edited a container, and stores the result. Call before a local
 * edit invalidates the count. A container found to be shared is not counted again.
 * @returns whether the container had a count.
 */
export function settleOthersEdit(container: Container): boolean {
  if (!Number.isFinite(piecesBefore.get(container))) return false
  if (hasOtherPieces(container) || isShared(container)) piecesBefore.set(container, Infinity)
  else piecesBefore.delete(container)
  return true
}

/** Adds markers for facts that a restart would otherwise lose: deletions by other users, and adopted migrations. */
export function persistOthersEdit(container: Container | undefined): void {
  if (!container) return
  for (const actor of adopted.get(container) ?? []) marksOf(container)?.add(adoptionMarker(container, actor))
  if (hasOtherPieces(container) && !isShared(container)) markSharedEdit(container)
}

/** Whether another user has made an unattributed edit, such as a deletion, to a container or set element. */
export function isSharedEdit(container: Container, ...element: string[]): boolean {
  if (element.length === 0 && hasOtherPieces(container)) return true
  const marks = marksOf(container)
  return marks?.isEmpty === false && marks.has([...addressOf(container), ...element])
}

/** Whether undo must keep a container or set element because another user has edited it. */
export function isKeptByUndo(container: Container, ...element: string[]): boolean {
  return container[$.place].site.joint?.isRedoing !== true && isSharedEdit(container, ...element)
}

/** Marks a container or set element as edited by other users, so that undo will not delete it. */
export function markSharedEdit(container: Container, ...element: string[]): void {
  marksOf(container)?.add([...addressOf(container), ...element])
}

/** Marks a list or text in which undo has restored an element of another user. */
export function markOthers(list: Container, element: number): void {
  if (!isSelfIn(list, dotActor(element))) markSharedEdit(list)
}

/** Removes the marker of a deleted or recreated container or element, so that its successor does not inherit it. */
export function unmarkSharedEdit(container: Container, ...element: string[]): void {
  if (element.length === 0) piecesBefore.delete(container)
  const marks = marksOf(container)
  if (marks?.isEmpty === false) marks.delete([...addressOf(container), ...element])
}

/** A container's type tag, its content for `paste`, and whether other users had edited it. */
export type ContainerCopy = [tag: number, copied: JsonValue, shared: boolean]
