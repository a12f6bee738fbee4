/** Finds the stored documents that have unsent edits, without opening them. */
import { type ActorId, isSeedActor, openChange, replicaOf } from '@joinery/core'
import { readConsistently, readLog } from '@joinery/sync/internal/device'
import type { ClientContext } from '../client/context.ts'
import type { OpenStorage } from '../client/storage-provider.ts'
import { isPending } from './load.ts'
import { allParkedPrefix, documentOf, recordPrefix } from './record-listing.ts'
import { documentKey, leftName, readRecord } from './records.ts'

/** Whether a node sends an actor's pending changes. Otherwise they are provisional changes of another device. */
export function isOfNode(actor: ActorId, node: string): boolean {
  return replicaOf(actor) === node || isSeedActor(actor)
}

export const isMadeBy = (change: Uint8Array, node: string): boolean => isOfNode(openChange(change).header.actor, node)

/**
 * Returns the ids of stored documents that have unsent or parked edits.
 * @param sent names the versions of logs that have no pending changes, and so need not be read. It is updated.
 */
export async function unsentIn(
  { store }: OpenStorage,
  { scope, writeAhead, nodeId }: ClientContext,
  sent: Set<string> = new Set(),
): Promise<string[]> {
  const found = new Set(writeAhead?.documents(scope))
  const sentBefore = new Set(sent)
  sent.clear()
  for (const prefix of [allParkedPrefix(scope), leftName(scope, '').slice(0, -'"]'.length)]) {
    for (const { name } of await store.values(prefix)) found.add(documentOf(name))
  }
  for (const { name, value } of await store.values(recordPrefix(scope))) {
    const id = documentOf(name)
    try {
      const record = readRecord(value)
      if (record.access?.lacking) found.add(id)
      // Reading the log is enough, because pending changes are never compacted into the snapshot.
      await readConsistently(store, documentKey(scope, id, record.generation), async (head) => {
        const version = `${head.version}/${head.key.id}`
        const log =
          head.deleted || sentBefore.has(version) ? [] : await readLog(store, head, { after: head.snapshotVersion })
        if (log?.some((entry) => isPending(entry, record) && isMadeBy(entry.change, nodeId))) found.add(id)
        else if (log) sent.add(version)
        return log
      })
    } catch {
      // List an unreadable document too, since it may have unsent edits. Opening it reports the error.
      found.add(id)
    }
  }
  return [...found]
}
