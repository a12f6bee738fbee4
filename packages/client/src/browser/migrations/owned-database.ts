/** Imports a database of formats 1 to 4, which one tab at a time owns. */
import { openReader } from '@joinery/storage/internal/indexeddb-reader'
import { StoreError } from '@joinery/sync'
import type { StoreInPage } from '../anchor.ts'
import { importDatabase } from './database.ts'
import { earlierKeys } from './keys.ts'
import { contentOf } from './listing.ts'

/** How long to wait for the owner, which may be a page that is unloading. */
const WAIT_MS = 3_000

/** Rejects with `STORE_IO` while a tab of an earlier release owns the database. */
export async function importOwnedDatabase(page: StoreInPage): Promise<void> {
  const { name, locks } = page
  const signal = AbortSignal.timeout(WAIT_MS)
  try {
    await (locks?.request(`joinery:${name}`, { signal }, () => importAndClear(page)) ?? importAndClear(page))
  } catch (cause) {
    if (cause !== signal.reason) throw cause
    throw new StoreError('STORE_IO', `a tab of an earlier release has the storage ${name} open`, { cause })
  }
}

async function importAndClear(page: StoreInPage): Promise<void> {
  const reader = await openReader(page.factory, page.name, page.answerMsMax)
  try {
    const content = await contentOf(reader, earlierKeys(page.name, ['edits', 'updates']))
    // Without Web Locks, nothing shows whether an earlier tab is still writing.
    if (!(await importDatabase(page, { reader, ...content, ledgerName: 'client/imported' })) || !page.locks) return
    for (const { name } of content.items) localStorage.removeItem(name)
    await reader?.clear().catch(console.warn)
  } finally {
    reader?.close()
  }
}
