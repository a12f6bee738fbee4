/**
 * One-time migration for the sample application. Older versions kept all page titles in one document that everybody
 * could edit. Each page's title and position now move into its own document, where the page's roles protect them.
 */
import { defineSchema, lww, SchemaDoc, struct, tree } from '@joinery/core'
import { fromBase64 } from '@joinery/core/base64'
import { newActor } from '@joinery/core/system'
import type { DocumentService, Operation } from '@joinery/server'
import type { Store } from '@joinery/sync'

const OLD_TREE = 'pages'
const schema = defineSchema({ pages: tree(struct({ title: lww<string>() })) })

/** Titles of the default pages, which have no stored document until someone edits them. */
const firstTitles = new Map([
  ['welcome', 'Welcome'],
  ['ideas', 'Ideas'],
])

interface OldPage {
  readonly id: string
  readonly title: string
  readonly parent: string | undefined
  /** The position among the page's siblings. */
  readonly index: number
  /** When the page was deleted. Pages that were deleted together have the same timestamp. */
  readonly deletedAtMs: number | undefined
}

export async function movePageTree(service: DocumentService, store: Store, tenant: string): Promise<void> {
  const caller = { tenant, node: 'joinery' }
  const head = await store.head({ tenant, id: OLD_TREE })
  if (head === undefined || head.deleted) return
  const { bytes = '' } = await service.get(caller, OLD_TREE, { bytes: true })
  for (const page of pagesIn(fromBase64(bytes))) {
    const id = `page-${page.id}`
    const isEdited = (await store.head({ tenant, id })) !== undefined
    if (!isEdited && page.deletedAtMs === undefined && firstTitles.get(page.id) === page.title) continue
    const request = { type: 'doc', since: { version: 0 }, ops: operationsFor(page), withoutSnapshot: true } as const
    // The idempotency key lets an interrupted migration resume with the remaining pages.
    await service.ops(caller, id, { ...request, idempotency: { key: `place of ${id}`, bodyHash: '' } })
  }
  await service.remove(caller, OLD_TREE)
  await service.rules?.removeRule(caller, { documents: OLD_TREE, who: '*' })
}

function pagesIn(bytes: Uint8Array): OldPage[] {
  const doc = SchemaDoc.load(bytes, { schema, actor: newActor('joinery') })
  const { pages } = doc.root
  const deletions = new Map(pages.deleted().map(({ id }, i) => [id, i + 1]))
  // Restore deleted pages in this temporary copy to recover their positions and subtrees.
  doc.change(() => {
    for (const id of deletions.keys()) pages.restore(id)
  })
  const below = (parent: string | undefined, deletion: number | undefined): OldPage[] =>
    pages.children(parent).flatMap(({ id, title }, index) => {
      const deletedAtMs = deletions.get(id) ?? deletion
      return [{ id, title: title.value ?? '', parent, index, deletedAtMs }, ...below(id, deletedAtMs)]
    })
  return below(undefined, undefined)
}

function operationsFor({ title, parent, index, deletedAtMs }: OldPage): Operation[] {
  return [
    { path: ['title'], of: 'text', type: 'insert', index: 0, text: title },
    { path: ['parent'], of: 'lww', set: parent ?? null },
    // Padded so that string order matches numeric order. The trailing 1 leaves room to insert before the key.
    { path: ['order'], of: 'lww', set: `${(index + 1).toString(36).padStart(3, '0')}1` },
    ...(deletedAtMs === undefined ? [] : [{ path: ['deletedAtMs'], of: 'lww', set: deletedAtMs } as const]),
  ]
}
