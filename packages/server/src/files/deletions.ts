/** The one rule by which a deletion ends a file. Downloads, uploads, backups and the collector all follow it. */
import { readHeads } from '@joinery/storage/archive'
import { DamagedStoreError, type DocumentHead, type DocumentKey, type LogEntry, type Store } from '@joinery/sync'
import { authorOf, documentAttributes } from '../documents/attributes.ts'
import { bindingsOf } from './bindings.ts'
import type { Binding, FileRecord } from './record.ts'
import type { FileScope } from './saved-files.ts'

export interface Tombstone extends Pick<LogEntry, 'version' | 'incarnation'> {
  /** When the document was deleted, milliseconds since 1970. */
  readonly storedMs?: number | undefined
}

export interface DocumentState {
  readonly head: Pick<DocumentHead, 'incarnation' | 'deleted' | 'version'> | undefined
  /** Its last deletion. */
  readonly tombstone: Tombstone | undefined
}

/** A document that has been deleted at least once. It may exist again. */
export type DocumentDeletion = DocumentKey & DocumentState

/** The clocks of servers may differ by this much. */
const SKEW_MS = 300_000

/** Whether the store proves that the document was deleted after a binding was made. */
export function isDeletedSince(
  { incarnation, version, boundMs }: Binding,
  { head, tombstone }: DocumentState,
): boolean {
  if (tombstone === undefined) return false
  if (incarnation === tombstone.incarnation) return true
  if (version === undefined || incarnation === head?.incarnation) return false
  const isLower = version < tombstone.version
  if (boundMs === undefined || tombstone.storedMs === undefined) return isLower
  // After a restore, a binding may come from another history, whose versions say nothing about this one.
  return boundMs <= tombstone.storedMs + (isLower ? SKEW_MS : 0)
}

/** Whether the store proves that the document was deleted after the file was last added or referred to. */
export function precedesDeletion(record: FileRecord, state: DocumentState): boolean {
  return bindingsOf(record).every((binding) => isDeletedSince(binding, state))
}

/** Whether a file has ended with its document. It is then neither served nor backed up, and only its content is held. */
export function hasEnded(record: FileRecord, state: DocumentState): boolean {
  // Earlier releases wrote no version, and did not change the record of a file that was added again.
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

/** Documents with a damaged head are left out, so that their files are kept. `verifyStore` reports them. */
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

/** If the tombstone is damaged, the head still proves the deletion. */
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
