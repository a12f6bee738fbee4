import type { StoreIdentity } from '@joinery/sync'
import { continueFence, createFence, type Fence, tokenBytes, transactionsAhead } from './fence.ts'
import { newStoreId, type RandomBytes } from './random.ts'

/** The identity record stored inside the database. */
export interface StoreMark {
  readonly storeId: string
  readonly token: Uint8Array
  /** The total number of committed transactions, mirrored in the fence file. */
  readonly transactions: number
}

export interface Established {
  readonly identity: StoreIdentity
  readonly mark: StoreMark
  readonly fence: Fence
}

export interface IdentityOptions {
  readonly mark: StoreMark
  readonly fencePath: string
  /** The path of a second fence file, used only if it records more transactions than the database has. */
  readonly outerFencePath?: string
  readonly random: RandomBytes
  /** The number of lost transactions recorded earlier, as stored under `missingStepsValue`. */
  readonly notedMissing: string | undefined
  /** Whether some data is older than the `StoreMark`, which means that at least one transaction is missing. */
  readonly isMixed?: boolean | undefined
  /** Whether the data files have disappeared, which means that at least one transaction is missing. */
  readonly isEmptied?: boolean
}

/** Returns the existing identity if the fence matches the data, or undefined if the store needs a new one. */
export function continueIdentity(options: IdentityOptions): Established | undefined {
  const { mark, fencePath } = options
  const fence = stepsAhead(options) > 0 ? undefined : continueFence(fencePath, mark)
  return fence && { fence, mark, identity: identityOf(mark, true, missingSteps(options)) }
}

/**
 * Returns the number of acknowledged transactions missing from the data. The fence reveals a loss only until the
 * `StoreMark` is replaced, so this number must be stored in the same transaction as the new `StoreMark`.
 */
export function missingSteps(options: IdentityOptions): number {
  return notedSteps(options.notedMissing) + stepsAhead(options)
}

/** Parses the content of `missingStepsValue`. An unparsable value still counts as one missing transaction. */
export function notedSteps(note: string | undefined): number {
  return note === undefined ? 0 : Math.max(1, Number.parseInt(note, 10) || 0)
}

function stepsAhead({ mark, fencePath, outerFencePath, isMixed, isEmptied }: IdentityOptions): number {
  const outer = outerFencePath === undefined ? 0 : transactionsAhead(outerFencePath, mark)
  return Math.max(outer, transactionsAhead(fencePath, mark), isMixed || isEmptied ? 1 : 0)
}

function identityOf({ storeId }: StoreMark, continuous: boolean, missing: number): StoreIdentity {
  return { storeId, continuous, ...(missing > 0 && { missingSteps: missing }) }
}

/** Creates an identity record. Store it before creating the fence: a crash in between just yields another identity. */
export function newMark({ mark, random }: IdentityOptions): StoreMark {
  return { storeId: newStoreId(random), token: random(tokenBytes), transactions: mark.transactions + 1 }
}

/** Creates the fence for a new identity record that has already been stored. */
export function beginIdentity(options: IdentityOptions, mark: StoreMark): Established {
  const identity = identityOf(mark, false, missingSteps(options))
  return { fence: createFence(options.fencePath, mark), mark, identity }
}
