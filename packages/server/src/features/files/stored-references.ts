/** Checks directly in a store whether a document refers to a file. Damaged records are skipped. */
import { actorId, CoreError, Doc, HybridClock, replicaId } from '@joinery/core'
import { blocksOf, type DocumentKey, readConsistently, readContent, type Store } from '@joinery/sync'
import { companionPrefix, companionTenant, pages } from '@joinery/sync/internal'
import { unlessDamaged } from '../../documents/watched-store.ts'
import { hashRuns, referringText } from './referrer.ts'

const PAGE = 1_000

/** Returns a function that tests whether a document refers to a hash. Saved versions are read only if needed. */
export function referencesOf(store: Store, key: DocumentKey): (hash: string) => Promise<boolean> {
  let present: Promise<string> | undefined
  let kept: Promise<string> | undefined
  return async (hash) => {
    present ??= textOf(store, key)
    if ((await present).includes(hash)) return true
    kept ??= companionReferences(store, key)
    return (await kept).includes(hash)
  }
}

async function companionReferences(store: Store, key: DocumentKey): Promise<string> {
  const owner = await unlessDamaged(store.head(key))
  if (owner?.deleted !== false) return ''
  const listing = { prefix: companionPrefix(key.id), limit: PAGE, onDamaged: () => {} }
  const runs = new Set<string>()
  for await (const page of pages(listing, (next) => store.documents(companionTenant(key.tenant), next))) {
    for (const head of page.items.filter(({ incarnation }) => incarnation === owner.incarnation)) {
      for (const run of hashRuns(await textOf(store, head.key))) runs.add(run)
    }
  }
  return [...runs].join(' ')
}

function knownReferences(doc: Doc): string {
  try {
    return referringText(doc)
  } catch (error) {
    if (!(error instanceof CoreError && error.code === 'CORE_FORMAT_UNSUPPORTED')) throw error
    // A data type from a later release must not stop a backup. The collector keeps all files of such a document.
    return JSON.stringify(doc.toJSON())
  }
}

async function textOf(store: Store, key: DocumentKey): Promise<string> {
  const read = readConsistently(store, key, async (head) => {
    if (head.deleted) return ''
    const content = await readContent(store, head)
    if (content === undefined) return undefined
    const blocks = blocksOf(content)
    if (blocks.length === 0) return ''
    const actor = { id: actorId(replicaId('reader'), new Uint8Array(12)), clock: new HybridClock(() => 0) }
    return knownReferences(Doc.load(blocks, { actor }))
  })
  return (await unlessDamaged(read)) ?? ''
}
