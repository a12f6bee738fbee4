/** Reads the stored log of a document, and finds its next generation. The previous leader may still be folding it. */
import type { DocumentHead, DocumentKey, Position, Store, StoredContent } from '@joinery/sync'
import { readConsistently, readContent } from '@joinery/sync/internal/device'

/** Marks an entry as made here. */
export const OWN = 'own'

/** The attributes of an entry that came from the server: where in its log the entry leads to. */
export function writePosition(position: Position | undefined): string {
  return position === undefined ? '' : JSON.stringify(position)
}

export function readPosition(attributes: string): Position | undefined {
  return attributes === '' || attributes === OWN ? undefined : (JSON.parse(attributes) as Position)
}

/** With the head that the content belongs to; undefined where there is no document. A forgotten one has no content. */
export function readStored(
  store: Store,
  key: DocumentKey,
): Promise<{ readonly head: DocumentHead; readonly content: StoredContent } | undefined> {
  return readConsistently(store, key, async (head) => {
    const content = head.deleted ? { snapshot: undefined, log: [] } : await readContent(store, head)
    return content && { head, content }
  })
}

/** The first generation from this one on that is not used: a crash may have left one behind that no record names. */
export async function freeGeneration(
  store: Store,
  keyOf: (generation: number) => DocumentKey,
  from: number,
): Promise<number> {
  let generation = from
  while ((await store.head(keyOf(generation))) !== undefined) generation += 1
  return generation
}
