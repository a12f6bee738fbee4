/** Finds and describes the unsent edits in the storage, without decoding their documents. */

import { openChange } from '@joinery/core'
import { writtenFields } from '@joinery/core/internal'
import { refuse } from '@joinery/http-client/common'
import { ROOT_FIELD } from '@joinery/sync'
import { readConsistently, readLog } from '@joinery/sync/internal/device'
import type { ClientParts } from '../client/parts.ts'
import type { ClientContext } from '../document/context.ts'
import { isPending, loadReplica } from '../local/load.ts'
import { countEdits, countForPeople, localChange, nameOf } from '../local/pending-changes.ts'
import { allStashedPrefix, documentOf, recordPrefix } from '../local/record-listing.ts'
import { documentKey, leftName, readRecord } from '../local/records.ts'
import { storageError } from '../local/storage-error.ts'
import type { OpenStorage } from '../local/storage-provider.ts'
import { isMadeBy, isOfNode } from '../local/unsent.ts'

export interface StoredEdits {
  /** The edits to send, counted as in `doc.status.pending`. */
  readonly pending: number
  /** The same edits, counted one by one. */
  readonly changes: number
  readonly stashed: number
  /** The document's type on the server. Undefined if the edits cannot be sent without the application's options. */
  readonly type?: string | undefined
}

/**
 * Returns the ids of stored documents that have unsent or stashed edits.
 * @param logs `grown` skips the logs that have not changed since such a call found them to be sent.
 */
export async function unsentIn(
  { store }: OpenStorage,
  { scope, writeAhead, nodeId }: ClientContext,
  logs?: 'grown',
): Promise<string[]> {
  const sentName = `client/sent/${JSON.stringify(scope)}`
  const before = (logs && (await store.value(sentName))) ?? '[]'
  const sentBefore = new Set<string>(JSON.parse(before))
  const sent: string[] = []
  const found = new Set(writeAhead?.documents(scope))
  for (const prefix of [allStashedPrefix(scope), leftName(scope, '').slice(0, -'"]'.length)]) {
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
        else if (log) sent.push(version)
        return log
      })
    } catch {
      // List an unreadable document too, since it may have unsent edits. Opening it reports the error.
      found.add(id)
    }
  }
  if (logs && JSON.stringify(sent) !== before) {
    await store.setValue(sentName, JSON.stringify(sent)).catch(() => {
      // The next start reads these logs again.
    })
  }
  return [...found]
}

export async function readEdits(context: ClientContext, id: string): Promise<StoredEdits> {
  const storage = (await context.storage()) ?? refuse('CLIENT_STORAGE', 'the storage is not available')
  const { found, pending, leftBehind, stashed } = await loadReplica(storage, { id, context })
  const all = [...pending, ...leftBehind].map((bytes) => localChange(bytes, 0, 'written'))
  const unique = [...new Map(all.map((change) => [nameOf(change), change])).values()]
  const own = unique.filter(({ actor }) => isOfNode(actor, context.nodeId))
  // Earlier releases recorded no type. All types but `doc` have a single field, always of the same name.
  const isDoc = () => own.some(({ bytes }) => writtenFields(openChange(bytes)).some(({ name }) => name !== ROOT_FIELD))
  // Removing another device's provisional changes loads the document again, which takes the schema.
  const type = own.length < unique.length ? undefined : (found?.type ?? (isDoc() ? 'doc' : undefined))
  return { pending: countForPeople(own), changes: countEdits(own), stashed: stashed.length, type }
}

/** Implements `client.unsent`. */
export async function unsent({ context, connections, documents }: ClientParts): Promise<readonly string[]> {
  const storage = await context.storage()
  // Wait for the server to confirm who is signed in, since unsent edits are listed per user.
  if (context.person && context.user === undefined) await connections.firstAttempt
  const found = storage ? await unsentIn(storage, context).catch((error) => Promise.reject(storageError(error))) : []
  return found.filter((id) => !documents.isOpen(id))
}
