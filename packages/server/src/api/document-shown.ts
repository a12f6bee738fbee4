import { Doc } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { documentValue, type StoredDocument } from '@joinery/sync'
import { documentAttributes } from '../documents/attributes.ts'

/** Returns a stored document's value in HTTP API form, or undefined if it is deleted or cannot be decoded. */
export function documentShown(document: StoredDocument): unknown {
  try {
    return document.head.deleted
      ? undefined
      : documentValue(loadStored(document), documentAttributes(document.head).type)
  } catch {
    // Not fatal: a document that cannot be decoded is exported in binary form only.
    return undefined
  }
}

/** Loads a stored document for reading. Throws `CoreError`. */
export function loadStored({ head, snapshot, log }: StoredDocument): Doc {
  const after = snapshot?.version ?? head.compactedVersion
  const parts = [
    ...(snapshot ? [snapshot.bytes] : []),
    ...log.filter(({ version }) => version > after).map(({ change }) => change),
  ]
  // Any actor will do, because nothing is written to the document.
  const actor = newActor('reader')
  return parts.length === 0 ? new Doc({ actor, incarnation: head.incarnation }) : Doc.load(parts, { actor })
}
