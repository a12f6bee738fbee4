import type { RosterEntry } from '@joinery/sync/replication'

/** Returns the log level, fields and message for a change of the roster, if an operator should know of it. */
export function rosterLineOf(
  entry: RosterEntry,
  before: RosterEntry | undefined,
): ['info' | 'warn' | 'error', object, string] | undefined {
  const { node, storeId, lostShards } = entry
  if (before === undefined) return undefined
  if (lostShards > before.lostShards) {
    return ['error', { node, lostShards }, 'shards are lost: their only complete copy was in a store that was replaced']
  }
  if (entry.generation > before.generation) {
    return ['warn', { node, storeId }, 'a node has returned with another store: its copies are lost']
  }
  if (entry.region !== before.region) {
    return [
      'warn',
      { node, from: before.region, to: entry.region },
      'a node has changed its region, so shards may move',
    ]
  }
  return entry.state === 'synced' && (before.state === 'joining' || before.state === 'new')
    ? ['info', { node }, 'a node has synced with the cluster']
    : undefined
}
