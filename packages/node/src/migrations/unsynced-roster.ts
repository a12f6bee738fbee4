/**
 * A node of 0.4.0 took reads and writes before it counted as synced. If it had joined its cluster, it therefore counts
 * as synced now, and catches up like any restarted node. Otherwise its data would be unreadable without a peer.
 */
import type { RosterEntry } from '@joinery/sync/replication'

/** Whether the store's own entry is of a node that has joined a synced one, and has not synced itself. */
export function hasOnlyJoined(entries: readonly RosterEntry[], storeId: string): boolean {
  const own = entries.find((entry) => entry.storeId === storeId)
  return own?.state === 'new' && own.generation === 0 && entries.some(({ state }) => state === 'synced')
}

export function upgradeRoster(entries: readonly RosterEntry[], storeId: string): RosterEntry[] {
  if (!hasOnlyJoined(entries, storeId)) return [...entries]
  return entries.map((entry) =>
    entry.storeId === storeId ? { ...entry, state: 'synced', revision: entry.revision + 1 } : entry,
  )
}
