/**
 * Lists the documents that a policy lets the caller read. Pages and cursors behave as if the others did not exist: a
 * raw store cursor could contain a hidden document's id, letting callers enumerate such ids by trying prefixes.
 */
import { cursorAfter, type DocumentHead, type ListOptions, type Page, type Store } from '@joinery/sync'
import { ServerError } from '../errors.ts'

export interface ReadableDocumentsOptions extends ListOptions {
  readonly store: Store
  readonly tenant: string
  /** Selects the documents that the caller may read. */
  readonly readable: (heads: readonly DocumentHead[]) => Promise<readonly DocumentHead[]>
  readonly hiddenDocumentsMax: number
}

/** When few documents are readable, the number fetched per store query doubles up to this limit. */
const READ_AT_ONCE = 1000

/** Throws `LIMIT_EXCEEDED`. */
export async function readableDocuments(options: ReadableDocumentsOptions): Promise<Page<DocumentHead>> {
  const { store, tenant, readable, hiddenDocumentsMax, limit, ...range } = options
  const found: DocumentHead[] = []
  let { cursor } = range
  let hidden = 0
  // Fetch one extra document to find out whether there is another page.
  for (let size = limit + 1; hidden <= hiddenDocumentsMax; size = Math.max(size, Math.min(2 * size, READ_AT_ONCE))) {
    const page = await store.documents(tenant, { ...range, limit: size, ...(cursor !== undefined && { cursor }) })
    const shown = await readable(page.items)
    found.push(...shown)
    if (found.length > limit) return { items: found.slice(0, limit), cursor: cursorAfter(found[limit - 1]!.key.id) }
    if (page.cursor === undefined) return { items: found }
    cursor = page.cursor
    hidden += page.items.length - shown.length
  }
  const detail = `the listing skipped more than ${hiddenDocumentsMax} documents that the caller may not read: use a longer prefix`
  throw new ServerError('LIMIT_EXCEEDED', detail)
}
