/**
 * What `settle.ts` and `other-seed.ts` share with the rest of a page. They are loaded on demand, so they are passed
 * these instead of importing them (see "Code that loads on demand" in docs/architecture.md).
 */
import { CoreError, leaveOutChanges, openChange } from '@joinery/core'
import { finderOf, writtenFields } from '@joinery/core/internal'
import { editIdOf, localChange, splitSeed } from '../local/pending-changes.ts'
import { storedVersion } from '../local/replica-state.ts'
import { forIncarnation } from '../local/restamp.ts'
import { storedState } from './rebuild.ts'

export interface SettleTools {
  readonly CoreError: typeof CoreError
  readonly editIdOf: typeof editIdOf
  readonly finderOf: typeof finderOf
  readonly forIncarnation: typeof forIncarnation
  readonly leaveOutChanges: typeof leaveOutChanges
  readonly localChange: typeof localChange
  readonly openChange: typeof openChange
  readonly splitSeed: typeof splitSeed
  readonly storedState: typeof storedState
  readonly storedVersion: typeof storedVersion
  readonly writtenFields: typeof writtenFields
}

export const settleTools: SettleTools = {
  CoreError,
  editIdOf,
  finderOf,
  forIncarnation,
  leaveOutChanges,
  localChange,
  openChange,
  splitSeed,
  storedState,
  storedVersion,
  writtenFields,
}
