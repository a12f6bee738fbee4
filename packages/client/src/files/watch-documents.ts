/** Gives files that were added before the server had their document the incarnation that it gets there. */
import type { Document } from '../documents.ts'
import type { ClientParts } from '../parts.ts'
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

/** Records the origin of those of these files that were added here and lack one, as far as it is known by now. */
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

/** Calls back when a document is loaded, connects, has its first edits stored or gets another role. Returns a function that ends it. */
export function watchDocuments({ documents }: ClientParts, onProgress: (document: Document) => void): () => void {
  let isEnded = false
  const watch = (document: Document): void => {
    let known: string | undefined
    let wasSaved = false
    const look = (): void => {
      const { connection, pending, storedAtMs } = document.status
      wasSaved = connection === 'live' && (wasSaved || (pending === 0 && storedAtMs !== undefined))
      const next = [connection, wasSaved, document.access.role, document.incarnation].join()
      if (isEnded || next === known) return
      known = next
      onProgress(document)
    }
    // A document drops its listeners when it is closed.
    document.onStatus(look)
    document.access.subscribe(look)
  }
  for (const document of documents.living) watch(document)
  const end = documents.begun.add(watch)
  return () => {
    isEnded = true
    end()
  }
}
