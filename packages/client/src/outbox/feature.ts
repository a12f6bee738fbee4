import type { ClientFeature, ClientParts } from '../client/parts.ts'
import { storageError } from '../local/storage-error.ts'
import { outboxOf } from './outbox.ts'
import { unsentIn } from './stored-edits.ts'

export const outbox: ClientFeature = { start: outboxOf, unsent }

/** Implements `client.unsent`. */
export async function unsent({ context, connections, documents }: ClientParts): Promise<readonly string[]> {
  const storage = await context.storage()
  // Wait for the server to confirm who is signed in, since unsent edits are listed per user.
  if (context.person && context.user === undefined) await connections.firstAttempt
  const found = storage ? await unsentIn(storage, context).catch((error) => Promise.reject(storageError(error))) : []
  return found.filter((id) => !documents.isOpen(id))
}
