/** Changes of the tree. Each is an edit of the pages that it is about, so the server asks who may edit these. */
import type { Client } from '@joinery/client'
import { seedOf } from '../first-pages.ts'
import { documentOf, type Page, pageSchema } from '../model.ts'
import { orderBetween } from './order.ts'
import type { Outline } from './outline.ts'

/** Behind the last page below `parent`, or before one of them. */
export interface Place {
  readonly parent: string | undefined
  readonly before?: string | undefined
}

/** Changes a page that may not be open. */
export async function changePage(client: Client, id: string, change: (root: Page['root']) => void): Promise<void> {
  const doc = openPage(client, id)
  try {
    await doc.ready
    doc.change(change, { undo: false })
  } finally {
    await doc.close()
  }
}

export function openPage(client: Client, id: string): Page {
  const seed = seedOf(id)
  return client.open(documentOf(id), pageSchema, seed && { seed })
}

export function placeNew(outline: Outline, parent: string | undefined): (root: Page['root']) => void {
  return (root) => {
    root.parent.set(parent ?? null)
    root.order.set(orderAt(outline, { parent }))
  }
}

export async function movePage(client: Client, outline: Outline, id: string, place: Place): Promise<void> {
  // Dragging a page into the other tree would neither encrypt nor decrypt it.
  if (outline.get(id) === undefined) return
  // A page cannot stand below itself.
  if (place.parent === id || outline.below(id).some((page) => page.id === place.parent)) return
  const order = orderAt(outline, place, id)
  const isOtherParent = outline.parent(id)?.id !== place.parent
  await changePage(client, id, (root) => {
    // Where the user does not see the page above, the page stays below it.
    if (isOtherParent) root.parent.set(place.parent ?? null)
    root.order.set(order)
  })
}

function orderAt(outline: Outline, { parent, before }: Place, moved?: string): string {
  const siblings = outline.children(parent).filter(({ id }) => id !== moved)
  const at = siblings.findIndex(({ id }) => id === before)
  const index = at < 0 ? siblings.length : at
  return orderBetween(siblings[index - 1]?.order, siblings[index]?.order)
}

/** Deletes pages together, so that they come back together. */
export async function deletePages(client: Client, ids: readonly string[]): Promise<void> {
  const now = Date.now()
  for (const id of ids) await changePage(client, id, ({ deletedAtMs }) => deletedAtMs.set(now))
}

export async function restorePages(client: Client, ids: readonly string[]): Promise<void> {
  for (const id of ids) await changePage(client, id, ({ deletedAtMs }) => deletedAtMs.set(null))
}
