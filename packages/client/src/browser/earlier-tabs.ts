/**
 * Tabs of an earlier release, left open over a deployment, cannot open a database of a newer format. So the database is
 * upgraded only when they are gone. If it was upgraded already, they lose the roles that they cannot fill.
 */
import { withTimeout } from '@joinery/storage/indexeddb/timeout'
import { openExisting } from '@joinery/storage/internal/indexeddb-reader'
import { type Bus, STORAGE_FORMAT } from './bus.ts'

/** A displaced tab still waits for roles, and says nothing when it gets one. */
const WATCH_MS = 250

export interface EarlierTabs {
  /** Whether to leave the storage to a tab that an upgrade of the database would lock out. Never rejects. */
  mustYield(): Promise<boolean>
  /** Takes every role that this tab waits for from another, which cannot open the database, while that is open. */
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
        // This tab opens the database next, which reports what is wrong with it.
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

/** Returns whether both tabs are still open. */
async function takeRoles(bus: Bus, tab: string): Promise<boolean> {
  // One tab at a time: the next one must see the new holders.
  const release = await bus.hold('displacing')
  try {
    const held = await bus.held()
    const [theirs, ours] = [held.get(`tab/${tab}`), held.get(`tab/${bus.id}`)]
    // Locks name their page, so two clients in one page cannot be told apart.
    if (theirs === undefined || ours === undefined || theirs === ours) return false
    for (const [seat, steal] of [...bus.candidacies]) if (held.get(seat) === theirs) await steal()
    return true
  } finally {
    release()
  }
}

/** The format of a database, without changing it; 0 if it does not exist. */
export async function formatOf(indexedDB: IDBFactory, name: string): Promise<number> {
  const database = await openExisting(indexedDB, name)
  database?.close()
  return database?.version ?? 0
}
