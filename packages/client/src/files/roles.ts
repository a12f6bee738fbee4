/** Repeats what the server has refused for lack of a role, when the open document shows that the user has one. */
import type { ClientError } from '@joinery/http-client/common'
import type { ClientParts } from '../parts.ts'
import type { FileLedger } from './ledger.ts'
import { openDocument } from './origin.ts'
import type { KeptFile } from './storage.ts'
import { isAnswered, watchDocuments } from './watch-documents.ts'

/** @param refusal an error, or the record of one. */
const isDenied = (refusal: unknown): boolean =>
  (refusal as Pick<ClientError, 'problem'> | undefined)?.problem?.code === 'PERMISSION_DENIED'

/** Puts the denied ones of these files back into the queue, if their documents may be changed now. */
export async function requeuePermitted(
  { parts, ledger }: { readonly parts: ClientParts; readonly ledger: FileLedger },
  files: readonly KeptFile[],
): Promise<void> {
  for (const file of files.filter(({ upload }) => isDenied(upload?.refusal))) {
    const document = openDocument(parts, file.document)
    if (document === undefined || !isAnswered(document) || !document.access.mayWrite()) continue
    await ledger.update(file, (kept) => {
      if (kept.upload === undefined) return undefined
      const { refusal, ...upload } = kept.upload
      return isDenied(refusal) ? { ...kept, upload } : undefined
    })
  }
}

export interface RepeatedRead {
  readonly document: string
  readonly read: () => Promise<void>
  readonly onError: (error: unknown) => void
  readonly signal: AbortSignal
}

/** Reads, and after a denial again whenever the document may have become readable. Reports each failure. */
export async function readWhenPermitted(
  parts: ClientParts,
  { document, read, onError, signal }: RepeatedRead,
): Promise<void> {
  let unwatch: (() => void) | undefined
  let wake = (): void => {}
  signal.addEventListener('abort', () => wake(), { once: true })
  while (!signal.aborted) {
    // The role may return while the request is under way.
    const isDue = new Promise<void>((resolve) => {
      wake = resolve
    })
    try {
      await read()
      break
    } catch (error) {
      onError(error)
      if (!isDenied(error)) break
    }
    unwatch ??= watchDocuments(parts, (open) => isAnswered(open) && open.access.role !== 'none' && wake(), document)
    await isDue
  }
  unwatch?.()
}
