/**
 * `joinery forget-left-out`: lifts the precaution taken after a backup omitted damaged documents with unknown ids,
 * which closes access to every missing document that reappears and could be one of them.
 */
import { forgetUnnamed } from '@joinery/server/internal'
import { requireFinished } from '@joinery/sync'
import type { Environment } from '../environment.ts'
import { openExisting } from '../existing-store.ts'
import { printLine } from '../output.ts'
import { lastingStore, withStores } from './stores.ts'

export async function forgetLeftOut(
  options: { readonly store: string; readonly json: boolean },
  { stdout }: Environment,
): Promise<void> {
  const url = lastingStore(options.store)
  await withStores([() => openExisting(url)], async (store) => {
    await requireFinished(store!)
    const wasMarked = await forgetUnnamed(store!)
    const text = wasMarked
      ? 'Documents that were left out without a name now come back like other missing ones, possibly with old grants.'
      : 'The store knows of no documents that were left out without a name.'
    printLine(stdout, options.json ? { wasMarked } : text)
  })
}
