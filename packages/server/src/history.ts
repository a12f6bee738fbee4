/** Who changed a document, when, and what. */
import type { Patch } from '@joinery/core'
import type { Caller, DocumentState } from './types.ts'
import type { VersionAuthor } from './versions.ts'

export interface HistoryQuery {
  /** Only what was changed before this version. */
  readonly before?: number | undefined
  readonly limit: number
  /** Whether to tell the ids of what was written. */
  readonly ids?: boolean
  /** Lists what several devices edited at the same time as one entry. */
  readonly together?: boolean
}

/** Ids that follow each other, such as those of typed characters. */
export interface IdRange {
  readonly actor: string
  readonly first: number
  readonly last: number
}

/** One change, or what a device changed within a minute without saying why. */
export interface HistoryEntry {
  /** The version that it led to. */
  readonly version: number
  /** How many changes it combines. */
  readonly changes: number
  /** Who it was, as the server verified: `user:ID`, or `node:NAME` for a device with a key of its own. Absent for others. */
  readonly who?: string
  /** The device. */
  readonly node: string
  /** With `together`: everybody who took part, if there were several. `who` and `node` are the last of them. */
  readonly authors?: readonly VersionAuthor[]
  /** When it was made, by the clock of the device. RFC 3339. */
  readonly madeAt: string
  /** When it was stored here. */
  readonly time: string
  readonly message?: string
  readonly patches: readonly Patch[]
  /** The ids that it used: those of text and list elements say so who wrote them, and when. */
  readonly ids?: readonly IdRange[]
}

export interface HistoryAnswer extends DocumentState {
  /** The newest first. */
  readonly entries: readonly HistoryEntry[]
  /** `before` of the next page; absent on the last. */
  readonly next?: number
}

export interface DocumentHistory {
  read(caller: Caller, id: string, query: HistoryQuery): Promise<HistoryAnswer>
}
