/** Reads a document's stored log, which the previous leader may still be compacting, and finds free generations. */
import type { DocumentHead, DocumentKey, Position, Store, StoredContent } from '@joinery/sync'
import { readConsistently, readContent } from '@joinery/sync/internal/device'

/** The attribute that marks a log entry as a local change. */
export const OWN = 'own'

/** Encodes the attributes of a server update: the position in the server's log that it reaches. */
export function writePosition(position: Position | undefined): string {
  return position === undefined ? '' : JSON.stringify(position)
}

export function readPosition(attributes: string): Position | undefined {
  return attributes === '' || attributes === OWN ? undefined : (JSON.parse(attributes) as Position)
}

/** Reads a consistent head and content, or undefined if there is no document. A removed one has no content. */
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
