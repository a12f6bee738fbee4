/**
 * Checks an upload's preconditions: the document must have the expected incarnation and every change the sender has
 * seen, including grant changes. After a restore, the commit that recovers lost changes also suspends the grants. A
 * file is therefore never accepted under permissions that its sender knows to be outdated.
 */
import type { ActorId } from '@joinery/core'
import type { DocumentHead } from '@joinery/sync'
import type { DocumentLoader, LoadedDocument } from '../../documents/loaded-document.ts'
import type { DocumentRegistry } from '../../documents/registry.ts'
import { ServerError } from '../../errors.ts'
import { FileError } from './errors.ts'
import type { FileUpload } from './types.ts'

export interface OriginParts {
  readonly registry: Pick<DocumentRegistry, 'load' | 'locked'>
  readonly loader: DocumentLoader
}

/** Throws if the incarnation was deleted or replaced. A missing document passes, as a device may restore it. */
export function requireIncarnation(incarnation: string | undefined, head: DocumentHead | undefined): void {
  if (incarnation === undefined || head === undefined) return
  const message = `document "${head.key.id}" has been`
  if (head.deleted) throw new ServerError('GONE', `${message} deleted since the file was added`)
  if (head.incarnation === incarnation) return
  throw new ServerError('INCARNATION_MISMATCH', `${message} replaced since the file was added`)
}

/** Checks an upload's preconditions. Throws `GONE`, `INCARNATION_MISMATCH` or `DOCUMENT_BEHIND`. */
export async function requireOrigin(
  parts: OriginParts,
  head: DocumentHead | undefined,
  { incarnation, seen }: FileUpload,
): Promise<void> {
  requireIncarnation(incarnation, head)
  if (seen === undefined || (head?.deleted === false && (await hasChanges(parts, head, seen)))) return
  throw new FileError('DOCUMENT_BEHIND', 'the server lost changes to the document and has not recovered them yet')
}

async function hasChanges(
  { registry, loader }: OriginParts,
  { key, version }: DocumentHead,
  seen: Readonly<Record<string, number>>,
): Promise<boolean> {
  const areIn = (loaded: LoadedDocument | undefined): boolean =>
    Object.entries(seen).every(([actor, last]) => (loaded?.doc?.known(actor as ActorId) ?? 0) >= last)
  const inMemory = await registry.locked(key, async () => {
    const loaded = await registry.load(key)
    return { hasAll: areIn(loaded), version: loaded?.head.version ?? 0 }
  })
  // If the cached document is outdated because another server has written to it, check the stored one.
  return inMemory.hasAll || (inMemory.version < version && areIn(await loader.load(key)))
}
