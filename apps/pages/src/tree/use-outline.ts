/**
 * The tree of the pages that the user may read, kept up to date by the server; without a connection, as this device
 * knows it.
 */
import { useCollection } from '@joinery/client/react/collection'
import { useMemo } from 'react'
import { firstPages } from '../first-pages.ts'
import { PREFIX, pageOf, pageSchema } from '../model.ts'
import { Outline } from './outline.ts'

/** What lists have of each page. */
const shown = { schema: pageSchema, fields: ['title', 'parent', 'order', 'deletedAtMs'] } as const

/** Of pages without a place, which older versions have made offline. */
const LAST = 'zzzz'

/** Stands for the title of a private page that this device cannot decrypt. */
function placeholderOf(unreadable: string | undefined): string {
  if (unreadable === undefined) return ''
  return unreadable === 'invited' ? 'Shared with you' : 'Locked page'
}

export interface ShownOutline {
  readonly outline: Outline
  /** Why the server gives no list of pages. */
  readonly refusal: string | undefined
}

export function useOutline(prefix: string): ShownOutline {
  const { items, refusal } = useCollection(prefix, shown)
  const outline = useMemo(() => {
    const pages = new Map((prefix === PREFIX ? firstPages : []).map((page) => [page.id, page]))
    for (const { id, fields, unreadable } of items) {
      if (unreadable === 'no-access') continue
      const { title = placeholderOf(unreadable), parent, order = LAST, deletedAtMs } = fields
      const page = pageOf(id)
      pages.set(page, { id: page, title, parent: parent ?? undefined, order, deletedAtMs: deletedAtMs ?? undefined })
    }
    return new Outline([...pages.values()])
  }, [items, prefix])
  return { outline, refusal }
}
