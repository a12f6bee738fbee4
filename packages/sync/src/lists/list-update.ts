/** List updates sent to a client as JSON: first the whole list, then only changes. */
import { decodeUtf8, encodeUtf8 } from '@joinery/core'
import { SessionRefusal } from '../session/wire/refusal.ts'
import type { ListValues } from './list-query.ts'

/** The content of a document list, or what has changed in it. */
export interface ListUpdate {
  /** Whether this update replaces the whole list. */
  readonly isWhole: boolean
  /** Documents that were added to the list or whose values changed. */
  readonly rows: readonly (readonly [id: string, values: ListValues])[]
  /** Ids of documents that are no longer in the list. */
  readonly gone: readonly string[]
}

/** Encodes a list update as JSON in UTF-8. */
export function encodeListUpdate(update: ListUpdate): Uint8Array {
  return encodeUtf8(JSON.stringify(update))
}

/** Decodes a list update. Throws a `SessionRefusal` with code `malformed` if it is not valid JSON. */
export function decodeListUpdate(bytes: Uint8Array): ListUpdate {
  try {
    return JSON.parse(decodeUtf8(bytes)) as ListUpdate
  } catch (cause) {
    throw new SessionRefusal('malformed', 'invalid list update', { cause })
  }
}
