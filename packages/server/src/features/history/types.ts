/** Types for a document's edit history: who changed what, and when. */
import type { Patch } from '@joinery/core'
import type { Caller, DocumentState } from '../../types.ts'
import type { VersionAuthor } from './version-types.ts'

export interface HistoryQuery {
  /** Returns only changes made before this version. */
  readonly before?: number | undefined
  readonly limit: number
  /** Whether to include the ranges of ids allocated by each entry's changes. */
  readonly ids?: boolean
  /** Whether to combine simultaneous edits from several devices into one entry. */
  readonly together?: boolean
}

/** A range of consecutive ids, such as those of typed characters. */
export interface IdRange {
  /** The actor that the ids belong to. */
  readonly actor: string
  /** The counter of the first id. */
  readonly first: number
  /** The counter of the last id, inclusive. */
  readonly last: number
}

/** One change, or a series of changes from one device that have no message and are less than a minute apart. */
export interface HistoryEntry {
  /** The document's version after this entry. */
  readonly version: number
  /** The number of changes combined in this entry. */
  readonly changes: number
  /** The authenticated author: `user:ID`, or `node:NAME` for a device with its own key. Otherwise absent. */
  readonly who?: string
  /** The name of the author's device. */
  readonly node: string
  /** With `together`, all authors if there were several. `who` and `node` then identify the last one. */
  readonly authors?: readonly VersionAuthor[]
  /** When the edit was made, according to the device's clock, as an RFC 3339 timestamp. */
  readonly madeAt: string
  /** When the server stored the entry. */
  readonly time: string
  /** The description that the author attached to the change, if any. */
  readonly message?: string
  /** The resulting modifications of the document's JSON value. */
  readonly patches: readonly Patch[]
  /** The ids allocated by this entry's changes. They show who inserted a character or list element, and when. */
  readonly ids?: readonly IdRange[]
}

/** One page of a document's history. */
export interface HistoryAnswer extends DocumentState {
  /** Newest first. */
  readonly entries: readonly HistoryEntry[]
  /** The `before` value for the next page. Absent on the last page. */
  readonly next?: number
}

/** Reads who changed a document, when and why. */
export interface DocumentHistory {
  /** Returns one page of a document's history, newest first. */
  read(caller: Caller, id: string, query: HistoryQuery): Promise<HistoryAnswer>
}
