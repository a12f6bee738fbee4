/** Imports a database of format 5, in which open tabs of an earlier release go on storing their edits. */
import { watchAnchor } from '@joinery/storage/internal/indexeddb-anchor'
import { openFormat5 } from '@joinery/storage/internal/indexeddb-format-5'
import type { StoreListing } from '@joinery/storage/internal/indexeddb-reader'
import { withTimeout } from '@joinery/storage/internal/indexeddb-timeout'
import { ANCHOR_NAME, type StoreInPage } from '../anchor.ts'
import { importDatabase } from './database.ts'
import { anyReleased, earlierLocks } from './earlier-tabs.ts'
import { noteEarlierTabs } from './erased-elsewhere.ts'
import { earlierKeys } from './keys.ts'
import { hashOf } from './ledger.ts'
import { contentOf } from './listing.ts'

/** @param again is called when a tab that still uses the database has closed a document. */
export async function importSharedDatabase(page: StoreInPage, again: () => Promise<void>): Promise<void> {
  const { name, factory, answerMsMax, signal } = page
  const reader = await openFormat5(factory, name, answerMsMax)
  const read = () => contentOf(reader, earlierKeys(name, ['page-edits', 'page-updates', 'page-ends']))
  try {
    const content = await read()
    const isComplete =
      (await isErased(page, content.listing)) ||
      (await importDatabase(page, { reader, ...content, ledgerName: 'client/imported-5' }))
    const held = await earlierLocks(page.locks, name)
    if (held.length > 0) noteEarlierTabs(name)
    const isChanged = hashOf(await read()) !== hashOf(content)
    if (isChanged && held.length === 0) void again().catch(report)
    else if (held.length > 0) void anyReleased(page.locks!, held, signal).then(again).catch(report)
    else if (isComplete) {
      for (const item of content.items) localStorage.removeItem(item.name)
      await reader?.clear().catch(console.warn)
    }
  } finally {
    reader?.close()
  }

  /** The next start repeats an import that has failed. */
  function report(error: unknown): void {
    if (!signal.aborted) console.warn(error)
  }
}

/** Returns whether the application has deleted the database's anchor while no page was open. */
async function isErased({ name, factory, answerMsMax }: StoreInPage, { values }: StoreListing): Promise<boolean> {
  const known = values.find((each) => each.name === ANCHOR_NAME)?.value
  if (known === undefined) return false
  const id = await withTimeout(
    answerMsMax,
    watchAnchor(factory, name, () => {}),
  ).catch(() => {
    // Without a readable anchor nothing proves a deletion.
    return known
  })
  return id !== known
}
