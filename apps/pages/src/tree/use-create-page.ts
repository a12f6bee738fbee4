import { useClient } from '@joinery/client/react'
import { isPrivate, PRIVATE } from '../model.ts'
import { go } from '../route.ts'
import { newPageId, shareLikeParent } from '../sharing/new-pages.ts'
import { changePage, placeNew } from './changes.ts'
import type { Outline } from './outline.ts'

/** Creates a page and opens it. Pages below a private page are private too, and are shared one by one. */
export function useCreatePage(outline: Outline, isPrivateTree = false): (parent?: string) => Promise<void> {
  const client = useClient()
  return async (parent) => {
    if (!client) return
    const id = (isPrivateTree || isPrivate(parent ?? '') ? PRIVATE : '') + newPageId()
    const made = changePage(client, id, placeNew(outline, parent))
    go(id)
    await made
    if (!isPrivate(id)) shareLikeParent(client, { id, parent })
  }
}
