/** List updates sent to a client as JSON: first the whole list, then only changes. */
import { decodeUtf8, encodeUtf8 } from '@joinery/core'
import { SessionRefusal } from '../session/wire/refusal.ts'
import type { ListedValue, ListValues, PlainValue } from './list-query.ts'

/** The content of a document list, or what has changed in it. */
export interface ListUpdate<Value extends ListedValue = PlainValue> {
  /** Whether this update replaces the whole list. */
  readonly isWhole: boolean
  /** Documents that were added to the list or whose values changed. */
  readonly rows: readonly (readonly [id: string, values: ListValues<Value>])[]
  /** Ids of documents that are no longer in the list. */
  readonly gone: readonly string[]
  /** Present in the updates of a search, which are always whole and in order. */
  readonly found?: {
    /** The number of matches that the client may read. */
    readonly total: number
    /** False if there may be more matches than `total`. */
    readonly isTotalExact: boolean
    /** The snippets of each row. */
    readonly snippets: readonly (readonly Snippet[])[]
  }
}

/** A passage of a searched field. It is plain text, with an ellipsis where it was cut. */
export interface Snippet {
  /** The field or path that the passage comes from. */
  readonly field: string
  /** The passage. Line breaks are replaced with spaces. */
  readonly text: string
  /** The parts of `text` that match, in order, as arguments for `slice`. */
  readonly ranges: readonly (readonly [start: number, end: number])[]
}

/** Encodes a list update as JSON in UTF-8. */
export function encodeListUpdate(update: ListUpdate<ListedValue>): Uint8Array {
  return encodeUtf8(JSON.stringify(update))
}

/** Decodes a list update. Throws a `SessionRefusal` with code `malformed` if it is not valid JSON. */
export function decodeListUpdate<Value extends ListedValue>(bytes: Uint8Array): ListUpdate<Value> {
  try {
    return JSON.parse(decodeUtf8(bytes)) as ListUpdate<Value>
  } catch (cause) {
    throw new SessionRefusal('malformed', 'invalid list update', { cause })
  }
}
