/** Selects the queue entries for `retry` and `discard`. The same content may be queued for several documents. */
import type { Pending } from './attempt.ts'
import type { KeptFile } from './storage.ts'
import type { DocumentOfFile } from './types.ts'

export const idOf = (document: DocumentOfFile): string => (typeof document === 'string' ? document : document.id)

export const isRefused = ({ upload }: KeptFile): boolean => upload?.refusal !== undefined

/** Whether an already uploaded file was added again. If so, its earlier reference still needs the local copy. */
export const isAddedAgain = ({ upload, storeId }: Pending): boolean => storeId !== undefined && !upload.isAgain

export const withoutUpload = ({ upload: _, ...saved }: KeptFile): KeptFile => saved

export function entriesOf(all: readonly Pending[], hash?: string, document?: DocumentOfFile): readonly Pending[] {
  return all.filter(
    (each) => (hash ?? each.hash) === each.hash && (document === undefined || idOf(document) === each.document),
  )
}

/** Selects entries to discard. Prefers refused or previously uploaded files, as unsent ones have no other copy. */
export function entriesToDiscard(
  all: readonly Pending[],
  hash?: string,
  document?: DocumentOfFile,
): readonly Pending[] {
  const matching = entriesOf(all, hash, document)
  const refused = matching.filter(isRefused)
  if (hash === undefined || refused.length > 0) return refused
  const savedBefore = matching.filter(({ upload }) => upload.isAgain)
  return savedBefore.length > 0 ? savedBefore : matching
}
