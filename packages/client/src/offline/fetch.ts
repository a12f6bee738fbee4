/** Syncs one document through a replica without a handle, and so without a seed, migrations, presence or undo. */
import type { FieldSpecs } from '@joinery/core'
import type { SessionRefusal, Store } from '@joinery/sync'
import type { ClientContext } from '../client/context.ts'
import type { DocReplica } from '../client/storage-provider.ts'
import { incarnationSuffixOf, typesOfMigrations } from '../document/migrations.ts'
import type { EncryptedReplica } from '../encrypted/document/replica.ts'
import { readRecord, recordName, writeRecord } from '../local/records.ts'
import type { ReplicaState } from '../local/replica-state.ts'
import { storageError } from '../local/storage-error.ts'
import { requireStorage } from './stored-copy.ts'
import type { OfflineCollection } from './types.ts'
import { abortable, type Watchdog } from './watchdog.ts'

export interface FetchRequest {
  readonly id: string
  readonly context: ClientContext
  readonly collection: OfflineCollection
  /** The last-opened time to leave in the document's record. */
  readonly openedAtMs: number
  readonly needsContent: boolean
}

export interface Fetched {
  readonly refusal: SessionRefusal | undefined
  /** Whether the server has lost changes of the copy. */
  readonly isLacking: boolean
  /** The document as JSON, if it was requested and can be decrypted. */
  readonly content: unknown
}

export async function fetchDocument(request: FetchRequest, watchdog: Watchdog): Promise<Fetched> {
  const { id, collection, needsContent } = request
  const { schema, type = 'doc', migrations, types = migrations && typesOfMigrations(migrations) } = collection
  let wake: (() => void) | undefined
  let failure: Error | undefined
  const context = contextOf(request, (error) => {
    if (error === undefined) return
    failure = storageError(error)
    replica.abandon()
    watchdog.abort(failure)
  })
  const replica: DocReplica<FieldSpecs> = context.replica({
    id,
    schema,
    type,
    types,
    context,
    incarnationSuffix: incarnationSuffixOf(migrations),
    seed: undefined,
    isBackground: true,
    after: undefined,
    onChange: () => watchdog.progress(),
    onPeers: () => {},
    onStatus: () => wake?.(),
  })
  // An encrypted replica also reports missing keys as a refusal. Only its carrier has the server's response.
  const { bridge } = replica as Partial<EncryptedReplica<FieldSpecs>>
  const synced = bridge?.carrier ?? replica

  async function catchUp(): Promise<Fetched> {
    await replica.loaded
    // An owner stays until it has uploaded what a restored server has lost.
    while (!synced.refusal && (!synced.isLive || (synced.access?.lacking && synced.access.role === 'owner'))) {
      await new Promise<void>((resolve) => {
        wake = resolve
      })
      if ((synced.state as Partial<ReplicaState<FieldSpecs>> | undefined)?.remote?.progress) watchdog.progress()
    }
    const { refusal, access } = synced
    await bridge?.read()
    const content = needsContent && !replica.refusal ? replica.doc.toJSON() : undefined
    return { refusal, isLacking: Boolean(access?.lacking), content }
  }

  const fetched = await abortable(catchUp(), watchdog.signal).finally(() => replica.close())
  if (failure) throw failure
  return fetched
}

/** Returns a context whose writes keep the last-opened time, and whose storage errors stay out of `client.status`. */
function contextOf({ id, context, openedAtMs }: FetchRequest, onStorageError: (error: unknown) => void): ClientContext {
  const storage: ClientContext['storage'] = async () => {
    const { store, epoch } = await requireStorage(context)
    const record = recordName(context.scope, id)
    const setValue: Store['setValue'] = (name, text) =>
      store.setValue(name, name === record && text ? writeRecord({ ...readRecord(text), openedAtMs }) : text)
    const get = (_: Store, name: keyof Store): unknown => {
      const member = name === 'setValue' ? setValue : store[name]
      return typeof member === 'function' ? member.bind(store) : member
    }
    return { store: new Proxy(store, { get }), epoch }
  }
  return Object.create(context, { storage: { value: storage }, onStorageError: { value: onStorageError } })
}
