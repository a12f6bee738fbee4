/** Reads a document's stored log, which another tab may be compacting, and finds free generations. */
import type { DocumentHead, DocumentKey, Position, Store, StoredContent } from '@joinery/sync'
import { readConsistently, readContent } from '@joinery/sync/internal/device'

/** The attribute that marks a log entry as a local change. */
export const OWN = 'own'

/** Encodes a server update's position in the server's log as the attributes of a local log entry. */
export function writePosition(position: Position | undefined): string {
  return position === undefined ? '' : JSON.stringify(position)
}

export function readPosition(attributes: string): Position | undefined {
  return attributes === '' || attributes === OWN ? undefined : (JSON.parse(attributes) as Position)
}

/** Reads a document's head and content consistently. Returns undefined if absent, and empty content if deleted. */
export function readStored(
  store: Store,
  key: DocumentKey,
): Promise<{ readonly head: DocumentHead; readonly content: StoredContent } | undefined> {
  return readConsistently(store, key, async (head) => {
    const content = head.deleted ? { snapshot: undefined, log: [] } : await readContent(store, head)
    return content && { head, content }
  })
}

/** Returns the first unused generation, starting at `from`. A crash may have left orphaned ones. */
export async function freeGeneration(
  store: Store,
  keyOf: (generation: number) => DocumentKey,
  from: number,
): Promise<number> {
  let generation = from
  while ((await store.head(keyOf(generation))) !== undefined) generation += 1
  return generation
}

/** Deletes a generation that no record refers to any more. */
export async function endGeneration(store: Store, key: DocumentKey): Promise<void> {
  const head = await store.head(key)
  if (head === undefined || head.deleted) return
  const entries = [{ change: new Uint8Array(0), attributes: '' }]
  const { version, incarnation } = head
  await store.commit({ key, expectedVersion: version, kind: 'end', incarnation, entries })
}
