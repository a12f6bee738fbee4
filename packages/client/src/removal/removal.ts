/** Implements `client.delete` and `client.forget`, and removes idle documents from the device. */
import { deleteDocument } from '@joinery/http-client/document-requests'
import type { ClientFeature, ClientParts } from '../client/parts.ts'
import type { ForgetOptions } from '../client/types.ts'
import { ofPresentPerson } from '../document/context.ts'
import { storageError } from '../local/storage-error.ts'
import { withCredentials } from '../requests/with-credentials.ts'
import { forgetDocument, idleDocuments } from './forget.ts'

export const removal: ClientFeature = {
  start: (parts) =>
    void forgetIdle(parts).catch(() => {
      // Ignore errors: the next startup retries the cleanup, and opening a document reports storage read errors.
    }),
  forget,
  async delete({ context, documents }, id) {
    await withCredentials(context, (options) => deleteDocument(id, options))
    documents.removed.emit(id, true)
  },
}

export async function forget(parts: ClientParts, id: string, options?: ForgetOptions): Promise<void> {
  const context = ofPresentPerson(parts.context)
  const forgotten = parts.documents.remove(id, async () => {
    const storage = await context.storage()
    if (storage)
      await forgetDocument(storage, context, id, options).catch((error) => Promise.reject(storageError(error)))
  })
  await Promise.all([forgotten, ...[...parts.features].map((feature) => feature.onForget?.(id, forgotten))])
}

async function forgetIdle(parts: ClientParts): Promise<void> {
  const { context, documents, connections } = parts
  // Clean up only when online: cleanup needs the server's store id, and an offline user needs the local copies.
  await connections.firstAttempt
  const storage = context.session.online && (await context.storage())
  if (!storage || parts.closed) return
  await idleDocuments(storage, context, async (owner, id) => {
    // The last-opened time of a document in use may not be written yet, and its owner may be signing in right now.
    if (documents.isOpen(id) || documents.ending(id)) return
    await (owner.scope === context.scope ? forget(parts, id) : forgetDocument(storage, owner, id))
  })
}
