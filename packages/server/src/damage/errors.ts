/** Errors for damaged data. Separate from `ServerErrorCode`, which existing programs match exhaustively. */
import { type RefusalClass, refusalClass } from '@joinery/http'

export const damageErrors = {
  STORE_DAMAGED: {
    status: 503,
    title: 'Stored data is damaged',
    advice: 'Try again later: a device that has the document repairs it. Operators: run joinery verify.',
  },
}

export type DamageErrorCode = keyof typeof damageErrors

export const DamageError: RefusalClass<'DamageError', DamageErrorCode> = refusalClass('DamageError', damageErrors)
