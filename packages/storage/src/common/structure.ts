/** Whole-store integrity checks for damage that key lookups cannot detect. Not part of the public `Store` API. */
import type { DocumentKey, Store, StoreError } from '@joinery/sync'
import { ownValuePrefix } from '@joinery/sync/internal/store'

export interface Structure {
  /** Verifies file checksums or throws `DamagedStoreError`. Absent if this is not possible while the store is open. */
  checkFiles?(onProgress: () => void): Promise<void>
  /** Lists the documents that have records but no head. These documents are damaged. */
  headless(): Promise<readonly DocumentKey[]>
  /** Whether any id or log position counter is too low and would allocate numbers that are already in use. */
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
    throw failure(error, 'cannot check the integrity of the store')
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

/** Returns a store's integrity checks, or undefined for an in-memory or browser store. */
export function structureOf(store: Store): Structure | undefined {
  return Reflect.get(store, STRUCTURE) as Structure | undefined
}

/** Persists an embedded store's counters with a no-op write, since every write saves them. */
export function saveCounters(store: Store): Promise<void> {
  return store.setValue(`${ownValuePrefix}absent`, undefined)
}

/** Returns a placeholder for a lost document or tenant name, built from its SQL row number. */
export const lostName = (number: number | string): string => `(name lost, number ${number})`
