/**
 * A lock for pages without Web Locks: an open connection to an empty database, which blocks its deletion until the page
 * ends. The page that then creates it again holds the lock.
 */
import { withTimeout } from '@joinery/storage/internal/indexeddb-timeout'
import { StoreError } from '@joinery/sync'

/** How long to wait for the holder, which may be a page that is unloading. */
const WAIT_MS = 3_000

/** Holds the lock until `signal` is aborted. Rejects with `STORE_LOCKED` if another tab has it. */
export function becomeSoleTab(page: { name: string; factory: IDBFactory; signal: AbortSignal }): Promise<void> {
  const { factory, signal } = page
  const name = `joinery-lock:${page.name}`
  const held = new Promise<void>((resolve) => {
    factory.deleteDatabase(name)
    const request = factory.open(name)
    const release = () => request.result.close()
    request.onsuccess = release
    request.onupgradeneeded = () => {
      request.onsuccess = () => (signal.aborted ? release() : resolve(signal.addEventListener('abort', release)))
    }
  })
  return withTimeout(WAIT_MS, held, () => new StoreError('STORE_LOCKED', 'another page has the store open'))
}
