/** Binds files that were added before a document's first sync to its incarnation, once that sync completes. */

import type { ClientParts } from '../client/parts.ts'
import type { Document } from '../document/documents.ts'
import type { FileLedger } from './ledger.ts'
import { readRefusal } from './missing-document.ts'
import { belongsToCopy, openDocument, originOf, presentOrigin } from './origin.ts'
import type { KeptFile } from './storage.ts'
import type { Transfer } from './transfer.ts'

interface Binding {
  readonly parts: ClientParts
  readonly ledger: FileLedger
  readonly transfer: Transfer
}

/** Fills in the missing `Origin` of locally added files whose document's incarnation is now known. */
export async function bindFiles({ parts, ledger, transfer }: Binding, files: readonly KeptFile[]): Promise<void> {
  const unbound = files.filter((each) => each.incarnation === undefined && (each.upload ?? each.storeId) !== undefined)
  for (const id of new Set(unbound.map(({ document }) => document))) {
    const origin = await presentOrigin(parts, id)
    if (origin === undefined) continue
    const isServed = async (file: KeptFile): Promise<boolean> =>
      openDocument(parts, id)?.status.connection === 'live' &&
      (await readRefusal(transfer, file).catch((error: unknown) => error)) === undefined
    for (const file of unbound.filter(({ document }) => document === id)) {
      if (!(await belongsToCopy(parts, file)) && !(await isServed(file))) continue
      await ledger.update(file, (kept) => ({ ...kept, ...originOf(kept, origin, parts.context.nodeId) }))
    }
  }
}

/** Returns whether the document's role was confirmed by the server, rather than only loaded from storage. */
export const isAnswered = ({ status }: Document): boolean =>
  status.connection === 'live' || status.connection === 'refused'

/**
 * Calls `onProgress` for each open document, and again when one loads, connects, has its first edits stored, or changes
 * permissions. Returns a function that stops watching.
 * @param id restricts watching to one document.
 */
export function watchDocuments(
  { documents }: ClientParts,
  onProgress: (document: Document) => void,
  id?: string,
): () => void {
  const watching = new WeakMap<Document, readonly (() => void)[]>()
  let isEnded = false
  const watch = (document: Document): (() => void) | undefined => {
    if (document.id !== (id ?? document.id)) return undefined
    let known: string | undefined
    let wasSaved = false
    const look = (): void => {
      const { connection, pending, storedAtMs } = document.status
      wasSaved = connection === 'live' && (wasSaved || (pending === 0 && storedAtMs !== undefined))
      const { access, replica } = document
      const next = [connection, wasSaved, access.role, access.mayWrite(), replica.incarnation].join()
      if (isEnded || next === known) return
      known = next
      onProgress(document)
    }
    // No cleanup is needed when a document closes, because it drops its own listeners.
    watching.set(document, [document.onStatus(look), document.access.subscribe(look)])
    return look
  }
  for (const document of documents.living) watch(document)?.()
  const end = documents.begun.add(watch)
  return () => {
    isEnded = true
    end()
    for (const document of documents.living) for (const unwatch of watching.get(document) ?? []) unwatch()
  }
}
