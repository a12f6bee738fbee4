/** Imports what earlier releases have stored in a browser. `../DESIGN.md` describes the steps. */
import type { StoreInPage } from '../anchor.ts'
import { completeErasures } from './erased-elsewhere.ts'
import { importOwnedDatabase } from './owned-database.ts'
import { importSharedDatabase } from './shared-database.ts'

/** Rejects with `STORE_IO` while a tab owns a database of formats 1 to 4. */
export async function importEarlier(page: StoreInPage): Promise<void> {
  const release = await page.bus?.hold('import')
  try {
    // Format 5 goes first, because it has the ledger of what it has imported from the others.
    await importSharedDatabase(page, () => importEarlier(page))
    await importOwnedDatabase(page)
  } finally {
    release?.()
  }
  completeErasures(page).catch(console.warn)
}
