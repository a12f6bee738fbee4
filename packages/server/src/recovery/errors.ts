/** Errors for damaged data. Separate from `ServerErrorCode`, which existing programs match exhaustively. */
import { type RefusalClass, refusalClass } from '@joinery/http'
import type { DamagedRecord } from '@joinery/sync'

export const damageErrors = {
  STORE_DAMAGED: {
    status: 503,
    title: 'Stored data is damaged',
    advice: 'Try again later: a device that has a copy of the document can repair it. Operators: run joinery verify.',
  },
}

export type DamageErrorCode = keyof typeof damageErrors

export const DamageError: RefusalClass<'DamageError', DamageErrorCode> = refusalClass('DamageError', damageErrors)

/** The damage found while reading a store. */
export interface Damage {
  readonly records: readonly DamagedRecord[]
  /** Describes damage to the store's own files, which may hide the loss of any record. */
  readonly store?: string | undefined
  /** True if the file damage cannot have brought back outdated records. Absent if the only damage is missing writes. */
  readonly isCurrent?: boolean
}
