/** Guards a server whose buffers count toward a small memory limit. `features/load-guard` implements it. */
import type { CatchUp, DocumentKey, NewEntry } from '@joinery/sync'
import { ServerError } from '../errors.ts'

export interface LoadGuard {
  /** `begin` reserves memory for a payload until it is released. Both throw `SessionRefusal` if there is none. */
  readonly downloads: { requireRoom(key: DocumentKey): void; begin(key: DocumentKey, catchUp: CatchUp): CatchUp }
  /** Runs a write, which takes the document's lock itself. May delay it. */
  write<A>(key: DocumentKey, write: () => Promise<A>, incomingBytes: number): Promise<A>
  /** Returns whether a client's change or snapshot can be stored. Throws `SessionRefusal` if not yet. */
  admit(key: DocumentKey, change: Uint8Array): boolean
  /** Like `admit`, for the entries that a request has applied. Throws `OVERLOADED`. */
  admitEdited(key: DocumentKey, entries: readonly NewEntry[]): boolean
  /** Returns the weight of a document that is about to be read. */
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
