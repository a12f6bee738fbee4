import { CoreError } from '@joinery/core'
import { ServerError } from '../../errors.ts'

/** Rethrows an error, with advice if the request has not named a suitable field. */
export function refuseField(cause: unknown): never {
  if (!(cause instanceof CoreError) || cause.code !== 'CORE_POSITION_INVALID') throw cause
  const words = { title: 'No single field matches', advice: 'Set ?field= to a field that has data in this format.' }
  throw new ServerError('POSITION_INVALID', cause.message, { cause, words })
}
