/** Whole-store integrity checks for damage that key lookups cannot detect. Not part of the public `Store` API. */
import { type DocumentKey, ownValuePrefix, type Store, type StoreError } from '@joinery/sync'

export interface Structure {
  /** Verifies file checksums or throws `DamagedStoreError`. Absent if this is not possible while the store is open. */
  checkFiles?(onProgress: () => void): Promise<void>
  /** Documents that have records and no head. Heads are never removed, so these are damaged. */
  headless(): Promise<readonly DocumentKey[]>
  /** Whether a counter is behind the numbers that are in use, so that it would hand them out again. */
  hasLowCounters(): Promise<boolean>
  raiseCounters(): Promise<void>
  /** The number of records without a checksum. */
  countUnchecked(): Promise<number>
}

const STRUCTURE = Symbol('structure')

export function withStructure(
  store: Store,
  structure: Structure,
  failure: (error: unknown, doing: string) => StoreError,
): Store {
  const fail = (error: unknown): never => {
    throw failure(error, 'cannot check the store')
  }
  const failing: Structure = {
    checkFiles: async (onProgress) => structure.checkFiles?.(onProgress).catch(fail),
    headless: () => structure.headless().catch(fail),
    hasLowCounters: () => structure.hasLowCounters().catch(fail),
    raiseCounters: () => structure.raiseCounters().catch(fail),
    countUnchecked: () => structure.countUnchecked().catch(fail),
  }
  return Object.assign(store, { [STRUCTURE]: failing })
}

/** Undefined for a store in memory or in a browser. */
export function structureOf(store: Store): Structure | undefined {
  return Reflect.get(store, STRUCTURE) as Structure | undefined
}

/** Persists an embedded store's counters with a no-op write, since every write saves them. */
export function saveCounters(store: Store): Promise<void> {
  return store.setValue(`${ownValuePrefix}absent`, undefined)
}

/** Returns a placeholder name for a document or tenant whose SQL row number is all that remains. */
export const lostName = (number: number | string): string => `(name lost, number ${number})`
