/** Reads a document as it was at an earlier version. */
import type { DocumentHead } from '@joinery/sync'
import { documentAttributes } from '../documents/attributes.ts'
import type { Caller, DocumentValue, GetOptions } from '../types.ts'
import { VersionError } from '../version-errors.ts'
import { readStored, type StoredReading } from './read-stored.ts'
import { showAsked } from './show-document.ts'

export interface VersionOptions extends GetOptions {
  readonly version: number
}

/** Throws `VERSION_UNKNOWN`, `VERSION_GONE`, and as `readStored`. */
export function readVersion(
  options: StoredReading,
  caller: Caller,
  id: string,
  { version, ...shown }: VersionOptions,
): Promise<DocumentValue> {
  const { loader, store } = options
  return readStored(options, caller, id, async (head) => {
    checkVersion(head, version)
    const past = await loader.at(head, version)
    if (past?.doc === undefined) return undefined
    return showAsked({ head: { ...head, version }, doc: past.doc }, store.identity.storeId, shown)
  })
}

/** Throws `VERSION_UNKNOWN`, `VERSION_GONE`. */
export function checkVersion(head: DocumentHead, version: number): void {
  const { base } = documentAttributes(head)
  if (version > head.version || version === 0) {
    throw new VersionError('VERSION_UNKNOWN', `the document has versions ${base + 1} to ${head.version}`)
  }
  if (version <= base) {
    throw new VersionError('VERSION_GONE', `version ${version} belongs to a document of this name that was deleted`)
  }
  if (version < head.compactedVersion) {
    throw new VersionError('VERSION_GONE', `the history begins with version ${head.compactedVersion}`)
  }
}
