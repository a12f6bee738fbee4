import type { StoreIdentity } from '@joinery/sync'
import { continueFence, createFence, type Fence, tokenBytes, transactionsAhead } from './fence.ts'
import { newStoreId, type RandomBytes } from './random.ts'

/** What the data itself says about whose it is. */
export interface StoreMark {
  readonly storeId: string
  readonly token: Uint8Array
  /** Transactions ever committed: what the fence counts along. */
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
  /** Another fence, which counts only if it is ahead of the data. */
  readonly outerFencePath?: string
  readonly random: RandomBytes
  /** The content of `missingStepsValue`. */
  readonly notedMissing: string | undefined
  /** A part of the data is older than its mark, so it lacks at least one transaction. */
  readonly isMixed?: boolean | undefined
  /** The data has vanished from its place, and with it at least one transaction. */
  readonly isEmptied?: boolean
}

/** The identity, if the fence vouches for the data; `undefined` means that the store needs a new mark. */
export function continueIdentity(options: IdentityOptions): Established | undefined {
  const { mark, fencePath } = options
  const fence = stepsAhead(options) > 0 ? undefined : continueFence(fencePath, mark)
  return fence && { fence, mark, identity: identityOf(mark, true, missingSteps(options)) }
}

/**
 * How many acknowledged transactions the data lacks. The fence shows a loss only until the mark is replaced, so the
 * number is stored in the same transaction as the new mark.
 */
export function missingSteps(options: IdentityOptions): number {
  return notedSteps(options.notedMissing) + stepsAhead(options)
}

/** Reads the content of `missingStepsValue`. Even a damaged note shows that something is missing. */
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

/** A mark for data that nothing vouches for. It goes into the data first, so that a crash in between leads here again. */
export function newMark({ mark, random }: IdentityOptions): StoreMark {
  return { storeId: newStoreId(random), token: random(tokenBytes), transactions: mark.transactions + 1 }
}

/** The fence of a mark that is in the data. */
export function beginIdentity(options: IdentityOptions, mark: StoreMark): Established {
  const identity = identityOf(mark, false, missingSteps(options))
  return { fence: createFence(options.fencePath, mark), mark, identity }
}
