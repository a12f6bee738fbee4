/** Finds and describes the unsent edits in the storage, without decoding their documents. */
import { changedFields, openChange } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import { ROOT_FIELD } from '@joinery/sync'
import type { ClientContext } from '../client/context.ts'
import type { OpenStorage } from '../client/storage-provider.ts'
import { loadReplica } from '../local/load.ts'
import { countEdits, countForPeople, localChange, nameOf } from '../local/pending-changes.ts'
import { isOfNode, unsentIn } from '../local/unsent.ts'

export interface StoredEdits {
  /** The edits to send, counted as in `doc.status.pending`. */
  readonly pending: number
  /** The same edits, counted one by one. */
  readonly changes: number
  readonly parked: number
  /** The document's type on the server. Undefined if the edits cannot be sent without the application's options. */
  readonly type: string | undefined
}

/** Like `client.unsent()`, but skips the logs that have not grown since an earlier call found them to be sent. */
export async function findUnsent(storage: OpenStorage, context: ClientContext): Promise<string[]> {
  const name = `client/sent/${JSON.stringify(context.scope)}`
  const before = (await storage.store.value(name)) ?? '[]'
  const sent = new Set<string>(JSON.parse(before))
  const ids = await unsentIn(storage, context, sent)
  const text = JSON.stringify([...sent])
  if (text !== before) {
    await storage.store.setValue(name, text).catch(() => {
      // The next start reads these logs again.
    })
  }
  return ids
}

export async function readEdits(context: ClientContext, id: string): Promise<StoredEdits> {
  const storage = (await context.storage()) ?? refuse('CLIENT_STORAGE', 'the storage is not available')
  const { found, pending, leftBehind, parked } = await loadReplica(storage, { id, context })
  const all = [...pending, ...leftBehind].map((bytes) => localChange(bytes, 0, 'written'))
  const unique = [...new Map(all.map((change) => [nameOf(change), change])).values()]
  const own = unique.filter(({ actor }) => isOfNode(actor, context.nodeId))
  // Earlier releases recorded no type. All types but `doc` have a single field, always of the same name.
  const isDoc = () => own.some(({ bytes }) => changedFields(openChange(bytes)).some(({ name }) => name !== ROOT_FIELD))
  // Edits on top of another device's provisional changes may have to be repeated, which takes the schema.
  const type = own.length < unique.length ? undefined : (found?.type ?? (isDoc() ? 'doc' : undefined))
  return { pending: countForPeople(own), changes: countEdits(own), parked: parked.length, type }
}
