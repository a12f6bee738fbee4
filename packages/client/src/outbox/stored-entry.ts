import type { ClientParts } from '../client/parts.ts'
import { type Entry, outboxOf } from './outbox.ts'

/** Returns the unsent edits of a closed document, including those that another tab has not announced. */
export async function storedEntry(parts: ClientParts, id: string): Promise<Entry | undefined> {
  const outbox = outboxOf(parts)
  await outbox.loaded
  if (!outbox.entries.has(id)) await outbox.read(id)
  return outbox.entries.get(id)
}
