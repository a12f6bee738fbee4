/** Erases a browser storage. `DESIGN.md` explains the order. */
import { ClientError } from '@joinery/http-client/common'
import { format5Name, openExisting } from '@joinery/storage/internal/indexeddb-existing'
import { ANSWER_MS_MAX, withTimeout } from '@joinery/storage/internal/indexeddb-timeout'
import { pageDatabaseName } from '@joinery/storage/internal/page-store'
import { StoreError } from '@joinery/sync'
import { storageError } from '../local/storage-error.ts'
import { Bus } from '../tabs/bus.ts'
import { clearShelf } from '../tabs/tab-shelf.ts'
import { tabsPlatform } from '../tabs/tabs-platform.ts'
import { CLIENTS } from './browser-storage.ts'
import { eraseFiles } from './file-storage.ts'
import { removeKeys } from './local-write-ahead.ts'
import { earlierTabsClosed } from './migrations/earlier-tabs.ts'
import { earlierKeys } from './migrations/keys.ts'
import { becomeSoleTab } from './sole-tab.ts'

/**
 * Closes the clients that use a storage, in all tabs, and erases its documents, files and undo steps, including unsent
 * ones. Rejects with a `CLIENT_STORAGE…` code. With `CLIENT_STORAGE_LOCKED`, a client has not closed, and nothing is
 * erased.
 * @param name the name given to `browserStorage`, or else the tenant.
 */
export async function eraseStorage(name: string): Promise<void> {
  if (typeof name !== 'string' || name === '')
    throw new ClientError('CLIENT_ARGUMENT', 'expected the name of a storage')
  const platform = tabsPlatform(undefined)
  const bus = platform && new Bus(name, platform)
  const life = new AbortController()
  try {
    const { signal } = life
    if (!bus) await becomeSoleTab({ name, factory: indexedDB, signal })
    else await whenClosed([closeClients(bus), earlierTabsClosed(platform.locks, name, signal)])
    removeKeys(name)
    for (const key of earlierKeys(name)) localStorage.removeItem(key)
    clearShelf(name)
    await withTimeout(ANSWER_MS_MAX, Promise.all([eraseFiles(name), deleteDatabases(name)]))
  } catch (error) {
    throw storageError(error)
  } finally {
    life.abort()
    bus?.close()
  }
}

function closeClients(bus: Bus): Promise<unknown> {
  const closed = bus.hold(CLIENTS)
  bus.channel(CLIENTS, () => {}).post('erase')
  return closed
}

function whenClosed(clients: readonly Promise<unknown>[]): Promise<unknown> {
  return withTimeout(
    ANSWER_MS_MAX,
    Promise.all(clients),
    () => new StoreError('STORE_LOCKED', 'a tab has not closed its client'),
  )
}

async function deleteDatabases(name: string): Promise<void> {
  const database = await openExisting(indexedDB, name)
  database?.close()
  // An anchor and a store of formats 1 to 4 both have a mark. Any other database is the application's.
  if (database?.objectStoreNames.contains('mark')) await deleteDatabase(name)
  await deleteDatabase(format5Name(name))
  await deleteDatabase(pageDatabaseName(name))
}

function deleteDatabase(name: string): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const request = indexedDB.deleteDatabase(name)
    request.onsuccess = resolve
    request.onerror = () => reject(request.error)
  })
}
