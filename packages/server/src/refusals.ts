/** The error codes of the server core. Optional features have their own tables. */
import { ConditionError, conditionErrors, type ErrorEntry, type Refusal, type RefusalOptions } from '@joinery/http'
import { ContentError, contentErrors, QuotaError, quotaErrors } from './documents/errors.ts'
import { errorTable, ServerError, type ServerErrorCode } from './errors.ts'
import { DamageError, damageErrors } from './recovery/errors.ts'
import { VersionError, versionErrors } from './version-errors.ts'

export type RefusalCode =
  | ServerErrorCode
  | keyof (typeof conditionErrors &
      typeof contentErrors &
      typeof damageErrors &
      typeof quotaErrors &
      typeof versionErrors)

const classes = [
  [conditionErrors, ConditionError],
  [contentErrors, ContentError],
  [damageErrors, DamageError],
  [quotaErrors, QuotaError],
  [versionErrors, VersionError],
  [errorTable(), ServerError],
] as const

export const refusalTable: Readonly<Record<RefusalCode, ErrorEntry>> = Object.assign(
  {},
  ...classes.map(([table]) => table),
)

/** Rebuilds an error sent by another server. An unknown code, such as one from a newer release, becomes `INTERNAL`. */
export function refusalOf(code: string, message: string, options: RefusalOptions): Refusal {
  const [, Class] = classes.find(([table]) => Object.hasOwn(table, code)) ?? []
  return Class
    ? new Class(code as never, message, options)
    : new ServerError('INTERNAL', `${code}: ${message}`, options)
}
