/** Decides when to import: at the start, and whenever a tab of an earlier release closes. */
import { loadLater } from '../../common/load-later.ts'
import { hasEarlierData, type StoreInPage } from '../page-storage.ts'
import { importTools } from './tools.ts'

const RETRY_MS = 10_000

export async function followEarlier(page: StoreInPage): Promise<void> {
  const { shared, signal } = page
  const prefix = `joinery-tabs:${page.name}`
  const watched = new Set<string>()
  let retry: ReturnType<typeof setTimeout> | undefined

  /** Returns the locks that earlier tabs hold, and watches those tabs. */
  async function heldLocks(): Promise<string[]> {
    const { held = [] } = (await shared?.locks.query()) ?? {}
    // Shared holders only watch. A tab that is still loading holds just the lock of its actor.
    const names = held
      .filter(({ mode }) => mode === 'exclusive')
      .flatMap(({ name }) => (name?.startsWith(`${prefix}/`) ? name.slice(prefix.length + 1) : []))
    for (const name of names) if (/^(tab|actor)\//.test(name)) watch(name)
    return names
  }

  function watch(lock: string): void {
    if (watched.has(lock)) return
    watched.add(lock)
    shared?.locks
      .request(`${prefix}/${lock}`, { mode: 'shared', signal }, () => watched.delete(lock))
      .then(run)
      .catch(report)
  }

  async function run(): Promise<void> {
    try {
      if (signal.aborted || !(await hasEarlierData(page))) return
      const { importEarlier } = await loadLater(() => import('./import-earlier.ts'))
      await importEarlier({ ...page, tools: importTools }, heldLocks)
    } catch (error) {
      clearTimeout(retry)
      retry = setTimeout(() => run().catch(report), RETRY_MS)
      throw error
    }
  }

  function report(error: unknown): void {
    if (!signal.aborted) console.warn('cannot import the data of an earlier release', error)
  }

  if (shared) {
    const channel = new shared.BroadcastChannel(prefix)
    channel.onmessage = ({ data }) => watch(`tab/${data.from}`)
    signal.addEventListener('abort', () => channel.close())
  }
  // A service worker may be unable to load chunks. It works without the earlier data until a page has imported that.
  await ('ServiceWorkerGlobalScope' in globalThis ? run().catch(report) : run())
}
