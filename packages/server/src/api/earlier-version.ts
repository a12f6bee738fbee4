/** Reads a document as it was at an earlier version. */

import type { Doc } from '@joinery/core'
import type { DocumentHead } from '@joinery/sync'
import { documentAttributes } from '../documents/attributes.ts'
import type { ServiceContext } from '../documents/context.ts'
import type { DocumentLoader } from '../documents/loaded-document.ts'
import type { Caller, DocumentValue, GetOptions } from '../types.ts'
import { VersionError } from '../version-errors.ts'
import type { Content } from './content.ts'
import { readStored, type StoredReading } from './read-stored.ts'
import { showAsked } from './show-document.ts'

export interface VersionOptions extends GetOptions {
  readonly version: number
}

/** Reads a document's value at `version`. Throws `VERSION_UNKNOWN`, `VERSION_GONE` or a `readStored` error. */
export function readVersion(
  options: StoredReading & Pick<ServiceContext, 'hooks'> & { readonly content: Content },
  caller: Caller,
  id: string,
  { version, ...shown }: VersionOptions,
): Promise<DocumentValue> {
  const { loader, hooks } = options
  return readStored(options, caller, id, async (head) => {
    const doc = await documentAt({ log: loader, hooks }, head, version)
    return doc && showAsked({ head: { ...head, version }, doc }, options, shown)
  })
}

/**
 * Loads a version from the log or from the versions kept after compaction. Returns undefined if the log was compacted
 * concurrently. Throws `VERSION_UNKNOWN` or `VERSION_GONE`.
 */
export async function documentAt(
  { log, hooks }: { readonly log: Pick<DocumentLoader, 'at'> } & Pick<ServiceContext, 'hooks'>,
  head: DocumentHead,
  version: number,
): Promise<Doc | undefined> {
  const isInLog = version > head.compactedVersion && version <= head.version
  const kept = isInLog ? undefined : await hooks.keptVersions?.at(head, version)
  if (kept !== undefined) return kept
  checkVersion(head, version)
  // Another server may have compacted the log since the head was read.
  return (await log.at(head, version))?.doc ?? hooks.keptVersions?.at(head, version)
}

/** Throws `VERSION_UNKNOWN` if the version never existed, or `VERSION_GONE` if it is no longer in the log. */
export function checkVersion(head: DocumentHead, version: number): void {
  const { base } = documentAttributes(head)
  if (version > head.version || version === 0) {
    throw new VersionError(
      'VERSION_UNKNOWN',
      `version ${version} does not exist: the document has versions ${base + 1} to ${head.version}`,
    )
  }
  if (version <= base) {
    throw new VersionError('VERSION_GONE', `version ${version} belongs to a deleted document with the same id`)
  }
  if (version < head.compactedVersion) {
    throw new VersionError(
      'VERSION_GONE',
      `version ${version} was compacted: the history begins with version ${head.compactedVersion}`,
    )
  }
}
