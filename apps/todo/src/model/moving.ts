/** Moving an item with everything below it, and adding sub-items. */
import type { JsonValue } from '@joinery/core'
import { addItem, edit, keepItem, type ListRoot, placesOf } from './items.ts'
import { branchOf, lastBelow, nearestShown, type Place, pathAbove, type Spot } from './nesting.ts'
import type { NewItem } from './quick-add.ts'

export function moveItem(root: ListRoot, id: string, spot: Spot): void {
  confirmTops(root)
  const places = placesOf(root)
  const branch = branchOf(places, id)
  const own = branch[0]
  const isKnown = spot.parent === undefined || places.some((place) => place.id === spot.parent)
  if (own === undefined || !isKnown || branch.some((place) => place.id === spot.parent)) return
  reorder(root, places, branch, spot)
  setParent(root, id, spot.parent)
  if (spot.parent === own.parent || spot.parent === undefined) return
  // Keeps the items above, even if another user removes them at the same time.
  for (const above of [spot.parent, ...pathAbove(places, spot.parent)]) keepItem(root, above)
}

/** Adds an item as the last one below another. */
export function addBelow(root: ListRoot, parent: string, item: Parameters<typeof addItem>[1]): void {
  const after = lastBelow(placesOf(root), parent)
  addItem(root, item, root.order.length)
  moveItem(root, item.id, { parent, after })
}

/** Adds items at the top of the list, each before its sub-items. */
export function addOutline(root: ListRoot, items: readonly (NewItem & { readonly id: string })[]): void {
  const path: string[] = []
  for (const [i, item] of items.entries()) {
    addItem(root, item, i)
    path.splice(item.level, path.length, item.id)
    setParent(root, item.id, path[item.level - 1])
  }
}

function storedParent(root: ListRoot, id: string): JsonValue | undefined {
  return root.details.has(id) ? root.details.open(id).getLww('parent') : undefined
}

function setParent(root: ListRoot, id: string, parent: string | undefined): void {
  if ((storedParent(root, id) ?? undefined) !== parent) edit(root, id).setLww('parent', parent ?? null)
}

/** Stores the top of items that people have put into each other, so that it stays there when others are moved. */
function confirmTops(root: ListRoot): void {
  const places = placesOf(root)
  const shown = new Set(places.map(({ id }) => id))
  for (const { id, parent } of places) {
    const isLoop = parent === undefined && nearestShown(id, shown, (each) => storedParent(root, each)) !== undefined
    if (isLoop) root.details.open(id).setLww('parent', null)
  }
}

/**
 * The items of a branch stay together in `order`, for applications that show a flat list. Only the order among siblings
 * matters for the outline.
 */
function reorder(root: ListRoot, places: readonly Place[], branch: readonly Place[], { parent, after }: Spot): void {
  const { order } = root
  const ids = placeEach(root, places)
  const moved = new Set(branch.map(({ id }) => id))
  const siblings = places.filter((place) => place.parent === parent && !moved.has(place.id))
  const next = siblings[siblings.findIndex(({ id }) => id === after) + 1]
  const above = after ?? parent
  const before = above === undefined ? [] : branchOf(places, above).filter(({ id }) => !moved.has(id))
  let gap = next ? ids.indexOf(next.id) : 1 + Math.max(-1, ...before.map(({ id }) => ids.indexOf(id)))
  for (const { id } of branch) {
    const from = ids.indexOf(id)
    const to = from < gap ? gap - 1 : gap
    if (from !== to) order.move(from, to)
    ids.splice(to, 0, ...ids.splice(from, 1))
    gap = to + 1
  }
}

/**
 * Gives each item exactly one position in `order`, and returns the order. Several people may have given one to the same
 * item.
 */
function placeEach({ order }: ListRoot, places: readonly Place[]): string[] {
  const placed = new Set<string>()
  for (const id of order.toJSON()) {
    if (placed.has(id)) order.delete(placed.size)
    placed.add(id)
  }
  for (const { id } of places) if (!placed.has(id)) order.push(id)
  return order.toJSON()
}
