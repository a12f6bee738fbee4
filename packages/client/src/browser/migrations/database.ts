/** Imports one earlier database, with its keys in `localStorage`. */
import type { StoreReader } from '@joinery/storage/internal/indexeddb-reader'
import { NODES_PREFIX } from '../../local/records.ts'
import type { StoreInPage } from '../anchor.ts'
import { importDocument } from './documents.ts'
import { Ledger } from './ledger.ts'
import { documentsIn, type EarlierContent } from './listing.ts'
import { importUsers, importValues } from './values.ts'

/** Documents imported at once: enough to hide the latency of requests, and few enough to fit in memory. */
const BATCH = 16

interface Source extends EarlierContent {
  readonly reader: StoreReader | undefined
  readonly ledgerName: string
}

/** Returns whether the new store now has everything. */
export async function importDatabase(page: StoreInPage, source: Source): Promise<boolean> {
  const { store } = page
  const { reader, listing, ledgerName } = source
  const owners = new Map((await store.values(NODES_PREFIX)).map(({ name, value }) => [name, value]))
  const nodes = listing.values.filter(({ name }) => name.startsWith(NODES_PREFIX))
  if (nodes.some(({ name, value }) => (owners.get(name) ?? value) !== value)) {
    console.warn(`database ${page.name} belongs to another node id, and is not imported`)
    return false
  }
  const ledger = await Ledger.read(store, ledgerName)
  const scopeOf = await importUsers(page, listing, ledger)
  let isComplete =
    listing.values.every(({ name }) => name.startsWith('client/')) &&
    listing.documents.every(({ key }) => /^\d+\//.test(key.id))
  const documents = [...documentsIn(source)]
  while (documents.length > 0) {
    const outcomes = await Promise.all(
      documents
        .splice(0, BATCH)
        .map((each) => importDocument({ ...page, reader, ledger, scope: scopeOf(each.scope) }, each)),
    )
    // Other tabs may discard these edits at once.
    if (outcomes.includes('edited') && owners.size > 0) await ledger.save()
    isComplete &&= !outcomes.includes('damaged')
  }
  await importValues(page, listing, ledger, scopeOf)
  await ledger.save()
  // The node ids go last, because a store that has one counts as usable.
  for (const { name, value } of nodes) if (!owners.has(name)) await store.setValue(name, value)
  return isComplete
}
