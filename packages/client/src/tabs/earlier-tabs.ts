/**
 * Tabs of an earlier release that stay open across a deployment cannot open a newer database format, so the upgrade
 * waits until they close. If the database is already upgraded, newer tabs take over their leader roles.
 */
import { withTimeout } from '@joinery/storage/indexeddb/timeout'
import { openExisting } from '@joinery/storage/internal/indexeddb-reader'
import { type Bus, STORAGE_FORMAT } from './bus.ts'

/** The lock polling interval. An outdated tab stays queued for leader locks and may acquire one without notice. */
const WATCH_MS = 250

export interface EarlierTabs {
  /** Whether an older tab must manage storage, because upgrading the database would lock it out. Never rejects. */
  mustYield(): Promise<boolean>
  /** Watches `tab`, which cannot open the database, and steals from it any leader lock that this tab needs. */
  displace(tab: string): void
}

/** @param wouldUpgrade whether this tab would convert the database by opening it. */
export function earlierTabs(bus: Bus, wouldUpgrade: () => Promise<boolean>, answerMsMax: number): EarlierTabs {
  return {
    async mustYield() {
      try {
        const held = await bus.held()
        const isEarlier = (name: string) => name.startsWith('tab/') && !held.has(`format/${STORAGE_FORMAT}/${name}`)
        return [...held.keys()].some(isEarlier) && (await withTimeout(answerMsMax, wouldUpgrade()))
      } catch {
        // Ignore database errors: they are reported when this tab opens the database.
        return false
      }
    },
    displace(tab) {
      if (bus.displaced.has(tab)) return
      bus.displaced.add(tab)
      const watch = async (): Promise<void> => {
        if (await takeRoles(bus, tab)) setTimeout(watch, WATCH_MS)
      }
      void watch()
    },
  }
}

/** Steals the leader locks that `tab` holds and the current tab needs. Returns whether both tabs are still open. */
async function takeRoles(bus: Bus, tab: string): Promise<boolean> {
  // Only one tab steals locks at a time, so that the next tab sees the new holders.
  const release = await bus.hold('displacing')
  try {
    const held = await bus.held()
    const [theirs, ours] = [held.get(`tab/${tab}`), held.get(`tab/${bus.id}`)]
    // Lock holders are identified by page, so two clients in one page cannot be told apart.
    if (theirs === undefined || ours === undefined || theirs === ours) return false
    for (const [seat, steal] of [...bus.candidacies]) if (held.get(seat) === theirs) await steal()
    return true
  } finally {
    release()
  }
}

/** Returns a database's format version without upgrading it, or 0 if the database does not exist. */
export async function formatOf(indexedDB: IDBFactory, name: string): Promise<number> {
  const database = await openExisting(indexedDB, name)
  database?.close()
  return database?.version ?? 0
}
