/** Decides whether a file was deleted with its document. Used by downloads, uploads, backups and the collector. */
import { readHeads } from '@joinery/storage/archive'
import { DamagedStoreError, type DocumentHead, type DocumentKey, type Store } from '@joinery/sync'
import { authorOf, documentAttributes } from '../../documents/attributes.ts'
import { bindingsOf, type DocumentState, type Tombstone } from './bindings.ts'
import type { Binding, FileRecord } from './record.ts'
import type { FileScope } from './types.ts'

/** A document that has been deleted at least once. It may have been recreated since. */
export type DocumentDeletion = DocumentKey & DocumentState

/** The maximum clock skew between servers. */
const SKEW_MS = 300_000

/** Whether the store proves that the document was deleted after the file was attached to it. */
export function isDeletedSince(
  { incarnation, version, boundMs }: Binding,
  { head, tombstone }: DocumentState,
): boolean {
  if (tombstone === undefined) return false
  if (incarnation === tombstone.incarnation) return true
  if (version === undefined || incarnation === head?.incarnation) return false
  const isLower = version < tombstone.version
  if (boundMs === undefined || tombstone.storedMs === undefined) return isLower
  // Compare times: after a restore, the binding's version may belong to lost history and not be comparable.
  return boundMs <= tombstone.storedMs + (isLower ? SKEW_MS : 0)
}

/** Whether the store proves that the document was deleted after the file was last added or referred to. */
export function precedesDeletion(record: FileRecord, state: DocumentState): boolean {
  return bindingsOf(record).every((binding) => isDeletedSince(binding, state))
}

/** Whether a file was deleted with its document. Such files are retained, but neither served nor backed up. */
export function hasEnded(record: FileRecord, state: DocumentState): boolean {
  // Records without a version may be stale: older releases did not update the record when a file was re-added.
  const mayBeAddedAgain = record.version === undefined && record.deletedMs === undefined && !state.head?.deleted
  return !mayBeAddedAgain && precedesDeletion(record, state)
}

export async function readTombstone(store: Store, key: DocumentKey): Promise<Tombstone | undefined> {
  const entry = await store.tombstone(key)
  if (entry === undefined) return undefined
  const storedMs = Date.parse(authorOf(entry).time) || undefined
  return { version: entry.version, incarnation: entry.incarnation, storedMs }
}

export async function readState(store: Store, key: DocumentKey): Promise<DocumentState> {
  // The head is read first, so that it is never combined with an older tombstone.
  return { head: await store.head(key), tombstone: await readTombstone(store, key) }
}

/** Yields all documents ever deleted. Skips damaged heads (see `verifyStore`), so their files are kept. */
export async function* documentDeletions(store: Store, scope: FileScope): AsyncGenerator<DocumentDeletion> {
  try {
    for await (const head of readHeads(store, scope, undefined, () => {})) {
      const { key, incarnation, deleted, version, compactedVersion } = head
      // A first incarnation that was never compacted has no tombstone.
      const tombstone = compactedVersion === 0 ? undefined : await lastDeletion(store, head)
      if (tombstone !== undefined) yield { ...key, head: { incarnation, deleted, version }, tombstone }
    }
  } catch (error) {
    unlessDamage(error)
  }
}

/** Reads a document's tombstone. A damaged tombstone is reconstructed from the head. */
async function lastDeletion(store: Store, head: DocumentHead): Promise<Tombstone | undefined> {
  try {
    return await readTombstone(store, head.key)
  } catch (error) {
    unlessDamage(error)
    if (head.deleted) return { version: head.version, incarnation: head.incarnation }
    const { base } = documentAttributes(head)
    return base > 0 ? { version: base, incarnation: '' } : undefined
  }
}

function unlessDamage(error: unknown): undefined {
  if (!(error instanceof DamagedStoreError)) throw error
}
