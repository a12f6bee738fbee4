/** Imports what earlier releases have stored in a browser. `../DESIGN.md` describes the steps. */
import { openReader, type StoreListing, type StoreReader } from '@joinery/storage/internal/indexeddb-reader'
import { StoreError } from '@joinery/sync'
import { NODES_PREFIX } from '../../local/records.ts'
import { logLock } from '../../tabs/bus.ts'
import type { StoreInPage } from '../anchor.ts'
import { addLeft, importDocument, readUpdates } from './documents.ts'
import { earlierKeys } from './keys.ts'
import { Ledger } from './ledger.ts'
import { documentsIn, itemsOf } from './listing.ts'
import { importUsers, importValues } from './values.ts'

/** Documents imported at once: enough to hide the latency of requests, and few enough to fit in memory. */
const BATCH = 16
/** How long to wait for the owner of the earlier database, which may be a page that is unloading. */
const WAIT_MS = 3_000
const EMPTY: StoreListing = { storeId: '', values: [], documents: [] }

/** Rejects with `STORE_IO` while a tab of an earlier release owns its database. */
export async function importEarlier(page: StoreInPage): Promise<void> {
  const { name, bus, locks } = page
  const release = await bus?.hold('import')
  const signal = AbortSignal.timeout(WAIT_MS)
  try {
    await importDeferredUpdates(page)
    await (locks?.request(`joinery:${name}`, { signal }, () => importDatabase(page)) ?? importDatabase(page))
  } catch (cause) {
    if (cause !== signal.reason) throw cause
    throw new StoreError('STORE_IO', `a tab of an earlier release has the storage ${name} open`, { cause })
  } finally {
    release?.()
  }
}

/** Keeps the server's updates that a page had not committed, since its unsent edits may depend on them. */
async function importDeferredUpdates({ name, store, bus }: StoreInPage): Promise<void> {
  const keys = earlierKeys(name, ['page-updates'])
  for (const { scope, id, updates } of documentsIn(EMPTY, itemsOf(keys))) {
    const release = await bus?.hold(logLock(scope, id))
    await addLeft({ store, scope }, id, { edits: [], updates: updates.flatMap(readUpdates) }).finally(release)
  }
  for (const key of [...keys, ...earlierKeys(name, ['page-ends'])]) localStorage.removeItem(key)
}

async function importDatabase(page: StoreInPage): Promise<void> {
  const reader = await openReader(page.factory, page.name, page.answerMsMax)
  try {
    const keys = earlierKeys(page.name, ['edits', 'updates'])
    // Without Web Locks, nothing shows whether an earlier tab is still writing.
    if (!(await importAll(page, reader, itemsOf(keys))) || !page.locks) return
    for (const key of keys) localStorage.removeItem(key)
    await reader?.clear().catch(console.warn)
  } finally {
    reader?.close()
  }
}

/** Returns whether the new store now has everything. */
async function importAll(
  page: StoreInPage,
  reader: StoreReader | undefined,
  items: StoreListing['values'],
): Promise<boolean> {
  const { store } = page
  const listing = (await reader?.list()) ?? EMPTY
  const owners = new Map((await store.values(NODES_PREFIX)).map(({ name, value }) => [name, value]))
  const nodes = listing.values.filter(({ name }) => name.startsWith(NODES_PREFIX))
  if (nodes.some(({ name, value }) => (owners.get(name) ?? value) !== value)) {
    console.warn(`database ${page.name} belongs to another node id, and is not imported`)
    return false
  }
  const ledger = await Ledger.read(store)
  const scopeOf = await importUsers(page, listing, ledger)
  let isComplete =
    listing.values.every(({ name }) => name.startsWith('client/')) &&
    listing.documents.every(({ key }) => /^\d+\//.test(key.id))
  const documents = [...documentsIn(listing, items)]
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
