/** Reads the stored log of a document, and begins or ends its generations. The tab that led before may still be folding it. */
import type { DocumentHead, DocumentKey, NewEntry, Position, Store, StoredContent } from '@joinery/sync'
import { blocksOf, readConsistently, readContent, readLog } from '@joinery/sync/internal/device'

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

/** The document as it is in the storage now, as parts to load. */
export async function readParts(store: Store, key: DocumentKey): Promise<Uint8Array[]> {
  const stored = await readStored(store, key)
  return stored === undefined ? [] : blocksOf(stored.content)
}

/**
 * How many of these entries are stored, after a write that failed. Before them there may be others: what the tab before was writing when it
 * ended, and this one did not see when it read.
 */
export async function findWritten(
  store: Store,
  key: DocumentKey,
  version: number,
  entries: readonly NewEntry[],
): Promise<{ readonly written: number; readonly others: number }> {
  const head = await store.head(key)
  const found = (head && (await readLog(store, head, { after: version }))) ?? []
  for (let written = Math.min(found.length, entries.length); written > 0; written -= 1) {
    const last = found.slice(-written)
    if (last.every(({ change }, i) => isSame(change, (entries[i] as NewEntry).change)))
      return { written, others: found.length - written }
  }
  return { written: 0, others: found.length }
}

function isSame(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i])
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

/** Ends a generation that no record names any more, and frees its space. */
export async function endGeneration(store: Store, key: DocumentKey): Promise<void> {
  const head = await store.head(key)
  if (head === undefined || head.deleted) return
  const entries = [{ change: new Uint8Array(0), attributes: '' }]
  const { version, incarnation } = head
  await store.commit({ key, expectedVersion: version, kind: 'end', incarnation, entries })
}
