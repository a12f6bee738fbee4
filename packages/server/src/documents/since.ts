/** Validates the `since` version of a request. If it is unknown, the error contains the current document. */
import type { JsonValue } from '@joinery/core'
import { documentValue } from '@joinery/sync'
import { ServerError, type ServerErrorCode } from '../errors.ts'
import type { DocumentType, Since } from '../types.ts'
import { documentAttributes, stateOf } from './attributes.ts'
import { fewIdsOf } from './ids.ts'
import type { ExistingDocument, LoadedDocument } from './loaded-document.ts'

/** Returns the current document for an error response, so that the client can resynchronize. */
export function snapshotOf({ head, doc }: ExistingDocument, storeId: string): Record<string, JsonValue> {
  const { type } = documentAttributes(head)
  // Rename `type`, because the problem details format already uses that member.
  const { type: documentType, ...state } = stateOf(head, storeId)
  return { ...state, documentType, snapshot: documentValue(doc, type), ...fewIdsOf(doc, type) }
}

export function refuseSince(code: ServerErrorCode, existing: ExistingDocument, storeId: string): never {
  const { head } = existing
  throw new ServerError(
    code,
    `"since" does not match the document, which is at version ${head.version}, incarnation ${head.incarnation}`,
    {
      extra: snapshotOf(existing, storeId),
    },
  )
}

/** Validates `since`. Throws `STORE_MISMATCH`, `INCARNATION_MISMATCH` or `SINCE_UNKNOWN`, each with a snapshot. */
export function checkSince(existing: ExistingDocument, since: Since, storeId: string): void {
  const { head } = existing
  if (since.storeId !== undefined && since.storeId !== storeId) refuseSince('STORE_MISMATCH', existing, storeId)
  const { base } = documentAttributes(head)
  const older = since.version > 0 && since.version <= base
  if (older || (since.incarnation !== undefined && since.incarnation !== head.incarnation)) {
    refuseSince('INCARNATION_MISMATCH', existing, storeId)
  }
  if (since.version > head.version) refuseSince('SINCE_UNKNOWN', existing, storeId)
}

/** Throws `TYPE_MISMATCH` if the document has a different type. */
export function checkType({ head }: LoadedDocument, type: DocumentType): void {
  const { type: actual } = documentAttributes(head)
  if (actual !== type) {
    throw new ServerError('TYPE_MISMATCH', `the document is of type "${actual}"`, { extra: { documentType: actual } })
  }
}

/** Returns the document. Throws `NOT_FOUND` if it never existed, or `GONE` if it was deleted. */
export function requireExisting(opened: LoadedDocument | undefined, id: string, storeId: string): ExistingDocument {
  if (opened === undefined) throw new ServerError('NOT_FOUND', `there is no document "${id}"`)
  const { head, doc } = opened
  if (doc === undefined) {
    throw new ServerError('GONE', `the document "${id}" was deleted`, { extra: { ...stateOf(head, storeId) } })
  }
  return { ...opened, doc }
}
