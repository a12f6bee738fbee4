import { Doc } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { documentValue, type StoredDocument } from '@joinery/sync'
import { documentAttributes } from '../documents/attributes.ts'

/** Returns a stored document's value in HTTP API form, or undefined if it is deleted or cannot be decoded. */
export function documentShown(document: StoredDocument): unknown {
  try {
    return document.head.deleted ? undefined : valueIn(document)
  } catch {
    // Not fatal: a document that cannot be decoded is exported in binary form only.
    return undefined
  }
}

function valueIn({ head, snapshot, log }: StoredDocument): unknown {
  const { type } = documentAttributes(head)
  const after = snapshot?.version ?? head.compactedVersion
  const parts = [
    ...(snapshot ? [snapshot.bytes] : []),
    ...log.filter(({ version }) => version > after).map(({ change }) => change),
  ]
  // Any actor will do, because nothing is written to the document.
  const actor = newActor('reader')
  const doc = parts.length === 0 ? new Doc({ actor, incarnation: head.incarnation }) : Doc.load(parts, { actor })
  return documentValue(doc, type)
}
