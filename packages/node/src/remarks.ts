/** What reads and writes have to say besides their results, collected for the request that has caused them. */
import { AsyncLocalStorage } from 'node:async_hooks'

/** What qualifies the result of some reads and writes. */
export interface Remarks {
  /** Whether a node has answered that has not caught up since it started, because no current owner responded. */
  isBehind: boolean
  /** The number of nodes, 1 or 2, that have confirmed each edit at least. Absent if nothing was edited. */
  copies?: number
}

const storage = new AsyncLocalStorage<Remarks>()

/** Runs reads and writes of nodes, clusters or catalogs, and fills in `remarks` for those that `work` awaits. */
export function withRemarks<T>(remarks: Remarks, work: () => T): T {
  return storage.run(remarks, work)
}

/** Returns the remarks of the calling request. Keep the object if a callback of the engine is to fill it in. */
export function currentRemarks(): Remarks {
  return storage.getStore() ?? { isBehind: false }
}

/** Adds the remarks of another node's response to those of the calling request. */
export function addRemarks({ isBehind, copies }: Partial<Remarks> = {}): void {
  const remarks = currentRemarks()
  remarks.isBehind ||= isBehind === true
  if (copies !== undefined) remarks.copies = Math.min(remarks.copies ?? copies, copies)
}
