/** Reads what a slot needs to hold a version. */
import { type DocumentHead, type Store, StoreError } from '@joinery/sync'
import { checkVersion } from '../../api/earlier-version.ts'
import type { PastLoader } from '../../documents/loaded-document.ts'
import { originOf } from './origin.ts'
import type { Slot, Slots } from './slots.ts'

export interface ContentSources {
  readonly store: Store
  readonly loader: Pick<PastLoader, 'at'>
  readonly slots: Slots
}

/**
 * Reads a version's snapshot and time. The time is unknown for a version without a log entry or a slot.
 * @param slot one that already holds the version.
 */
export async function versionContent(
  { store, loader, slots }: ContentSources,
  head: DocumentHead,
  version: number,
  slot: Slot | undefined,
): Promise<{ readonly snapshot: Uint8Array; readonly atMs: number | undefined }> {
  if (slot !== undefined) return { snapshot: await slots.snapshot(slot), atMs: slot.kept.atMs }
  checkVersion(head, version)
  const [entry] = await store.log(head.key, { after: version - 1, limit: 1 })
  const past = await loader.at(head, version)
  if (past?.doc === undefined)
    throw new StoreError('STORE_CONFLICT', 'the log was compacted while being read: retry the request')
  return { snapshot: past.doc.snapshot(), atMs: entry?.version === version ? originOf(entry).atMs : undefined }
}
