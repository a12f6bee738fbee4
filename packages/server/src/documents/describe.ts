/** Updates document attributes without an edit, to backfill list fields or to clear them before deletion. */
import type { DocumentHead, Store } from '@joinery/sync'

/** Stores a head's attributes. */
export async function describe(store: Store, { key, version, incarnation, attributes }: DocumentHead): Promise<void> {
  await store.commit({ key, expectedVersion: version, kind: 'append', incarnation, attributes, entries: [] })
}

/** Clears the list fields before a deletion. Attributes outlive the document and must not retain its content. */
export async function unlist(store: Store, before: DocumentHead, { attributes }: DocumentHead): Promise<void> {
  if (attributes !== before.attributes) await describe(store, { ...before, attributes })
}
