/** Brings a store up to date with the records of an access log. No server may be serving the store. */
import { actorId, Doc, HybridClock, replicaId } from '@joinery/core'
import { pushTo } from '@joinery/core/internal'
import { DamagedRecordError, type DocumentHead, type Store } from '@joinery/sync'
import { SERVER } from '../documents/arrivals.ts'
import { withoutListing, writeDocumentAttributes, writeEntryAttributes } from '../documents/attributes.ts'
import { unlist } from '../documents/describe.ts'
import { nameOf } from '../documents/document-name.ts'
import { predecessorsAfter } from '../documents/predecessors.ts'
import { unlessDamaged } from '../documents/watched-store.ts'
import { withMissingSettings } from '../recovery/missing-settings.ts'
import { isLeftOut } from '../recovery/unnamed-documents.ts'
import type { AccessRecord, DocumentRecord } from './records.ts'
import { setSharing } from './unknown-access.ts'

/** What the store lacked. */
export interface Replayed {
  /** The number of keys, sign-outs and tenants' rule lists. */
  settings: number
  /** The number of documents whose grants or invitations differed. */
  documents: number
  deletions: number
}

interface ReplayOptions {
  readonly nowMs: () => number
  /** Whether to begin the incarnations that the store lacks. */
  readonly begins: boolean
}

export async function replay(
  store: Store,
  records: readonly AccessRecord[],
  { nowMs, begins }: ReplayOptions,
): Promise<Replayed> {
  const replayed = { settings: 0, documents: 0, deletions: 0 }
  const settings = withMissingSettings(store, nowMs)
  for (const { name, value } of records.filter((record) => 'name' in record)) {
    if ((await unlessDamaged(store.value(name))) === value) continue
    await settings.setValue(name, value)
    replayed.settings += 1
  }
  const documents = new Map<string, DocumentRecord[]>()
  for (const record of records) if ('key' in record) pushTo(documents, nameOf(record.key), record)
  for (const incarnations of documents.values()) {
    await replayDocument(store, incarnations, { replayed, begins, time: new Date(nowMs()).toISOString() }).catch(
      (error) => {
        // A damaged head gives no access, and its repair closes the document.
        if (!(error instanceof DamagedRecordError)) throw error
      },
    )
  }
  return replayed
}

/** @param incarnations the records of one document, oldest incarnation first. */
async function replayDocument(
  store: Store,
  incarnations: readonly DocumentRecord[],
  { replayed, begins, time }: { readonly replayed: Replayed; readonly begins: boolean; readonly time: string },
): Promise<void> {
  const { key } = incarnations[0] as DocumentRecord
  const stored = await store.head(key)
  const own = incarnations.findIndex(({ incarnation }) => incarnation === stored?.incarnation)
  for (const record of incarnations.slice(Math.max(0, own))) {
    const before = await store.head(key)
    const isSame = before?.incarnation === record.incarnation
    // Only a record of its deletion ends an incarnation.
    if (!isSame && before?.deleted === false) return
    if (isSame && (before.deleted || record.isReservation)) continue
    // What a damaged store's backup has left out may still be imported, and comes back closed.
    if (!isSame && (!begins || (!record.deleted && (await isLeftOut(store, key, true))))) return
    if (!isSame) await beginEmpty(store, record, { before, time })
    const isChanged = !isSame || (await setSharing(store, before, record.sharing))
    if (record.deleted) await end(store, (await store.head(key)) as DocumentHead, time)
    if (record.deleted) replayed.deletions += 1
    else if (isChanged) replayed.documents += 1
  }
}

/** Begins a lost document with its roles but no content, which an owner's device then brings back. */
async function beginEmpty(
  store: Store,
  { key, incarnation, type, sharing }: DocumentRecord,
  { before, time }: { readonly before: DocumentHead | undefined; readonly time: string },
): Promise<void> {
  const base = before?.version ?? 0
  const actor = { id: actorId(replicaId(SERVER), new Uint8Array(12)), clock: new HybridClock(() => 0) }
  const change = new Doc({ actor, incarnation }).snapshot()
  await store.commit({
    key,
    expectedVersion: base,
    kind: 'begin',
    incarnation,
    attributes: writeDocumentAttributes({ type, base, predecessors: before && predecessorsAfter(before), ...sharing }),
    entries: [
      { change, attributes: writeEntryAttributes({ node: SERVER, time, op: { type: 'recovery' }, arrived: [] }) },
    ],
  })
}

async function end(store: Store, head: DocumentHead, time: string): Promise<void> {
  const { key, version, incarnation } = head
  await unlist(store, head, { ...head, attributes: withoutListing(head.attributes) })
  // A tombstone has the version vector of the deleted content, which the log does not know.
  const change = Buffer.from('{}')
  const entries = [{ change, attributes: writeEntryAttributes({ node: SERVER, time, op: { type: 'delete' } }) }]
  await store.commit({ key, expectedVersion: version, kind: 'end', incarnation, entries })
}
