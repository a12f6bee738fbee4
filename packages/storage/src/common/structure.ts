/** Checks of a whole store that no read by name can make. They are not part of the port, and not published. */
import { type DocumentKey, ownValuePrefix, type Store, type StoreError } from '@joinery/sync'

export interface Structure {
  /** Compares the store's own files with their checksums, or throws `DamagedStoreError`. Only where an open store can. */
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
    throw failure(error, 'the store could not be checked')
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

/** An embedded store saves its counters with every write. This one changes nothing else. */
export function saveCounters(store: Store): Promise<void> {
  return store.setValue(`${ownValuePrefix}absent`, undefined)
}

/** Stands for the name of a document or tenant of which only the number in a SQL table is left. */
export const lostName = (number: number | string): string => `(name lost, number ${number})`
