/** Retries transfers that were denied, once the open document shows that the user has gained access. */
import type { ClientError } from '@joinery/http-client/common'
import type { ClientParts } from '../client/parts.ts'
import type { FileLedger } from './ledger.ts'
import { openDocument } from './origin.ts'
import type { KeptFile } from './storage.ts'
import { isAnswered, watchDocuments } from './watch-documents.ts'

/** @param refusal a `ClientError` or its stored form. */
const isDenied = (refusal: unknown): boolean =>
  (refusal as Pick<ClientError, 'problem'> | undefined)?.problem?.code === 'PERMISSION_DENIED'

/** Requeues uploads that were denied, if their documents are now writable. */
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

/** Calls `read` and, if it is denied, retries whenever access may have been granted. Reports each failure. */
export async function readWhenPermitted(
  parts: ClientParts,
  { document, read, onError, signal }: RepeatedRead,
): Promise<void> {
  let unwatch: (() => void) | undefined
  let wake = (): void => {}
  signal.addEventListener('abort', () => wake(), { once: true })
  while (!signal.aborted) {
    // Start listening first: access may be granted while the request is in flight.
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
