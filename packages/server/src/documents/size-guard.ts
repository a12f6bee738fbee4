/** The interface to the limit on document size. `features/document-size` implements it; by default there is none. */
import type { Doc } from '@joinery/core'
import type { CatchUp, DocumentKey, NewEntry } from '@joinery/sync'
import { ServerError } from '../errors.ts'

export interface SizeGuard {
  /** `begin` reserves memory for a payload until it is released. Both throw `SessionRefusal` if there is none. */
  readonly downloads: { requireRoom(key: DocumentKey): void; begin(key: DocumentKey, catchUp: CatchUp): CatchUp }
  /** Runs a write, which takes the document's lock itself. May delay or repeat it. */
  write<A>(key: DocumentKey, write: () => Promise<A>, incomingBytes: number): Promise<A>
  /** Calls `apply` for a client's change or snapshot. Throws `SessionRefusal`, or an error that `write` handles. */
  admit<A>(key: DocumentKey, doc: Doc, change: Uint8Array, apply: () => A): A
  /** Throws if the entries that a request has applied made the document too large. */
  checkEdited(key: DocumentKey, doc: Doc, entries: readonly NewEntry[]): void
  /** Returns how much a loaded document counts toward `residentBytesMax`. */
  residentBytes(key: DocumentKey): number
  /** Like `residentBytes`, for a document that is about to be loaded. */
  bytesToLoad(key: DocumentKey): Promise<number>
  /** Whether the guard compacts a document instead of the compactor. */
  compacts(key: DocumentKey): boolean
}

const unloadable = new WeakSet<object>()

/** Creates the error for a stored document that does not fit into memory. Such a document can still be deleted. */
export function unloadableError({ id }: DocumentKey): ServerError {
  const error = new ServerError('LIMIT_EXCEEDED', `the document "${id}" or its log is too large for this server`)
  unloadable.add(error)
  return error
}

export const isUnloadable = (error: unknown): error is ServerError => unloadable.has(error as object)

/** Returns the result of a task. If its document is too large to load, calls `onSkipped` and returns undefined. */
export async function unlessUnloadable<A>(task: Promise<A>, onSkipped: () => void): Promise<A | undefined> {
  try {
    return await task
  } catch (error) {
    if (!isUnloadable(error)) throw error
    onSkipped()
    return undefined
  }
}
