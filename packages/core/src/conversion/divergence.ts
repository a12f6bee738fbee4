/** Tells from their versions whether two copies of a document can merge without a conversion. */
import { isMigrationActor, isReservedActor } from '../causality/reserved-actors.ts'
import type { VersionVector } from '../causality/version-vector.ts'
import { closedLevel } from './closed-fields.ts'

/** Whether one copy has closed fields, and a migration or marker that the other lacks. */
export function isMigratedFurther(one: VersionVector, other: VersionVector): boolean {
  const isFurther = [...one.entries()].some(([actor, last]) => isMigrationActor(actor) && last > other.get(actor))
  return isFurther && closedLevel({ version: () => one }) > 0
}

/** Whether one copy has changes of clients or servers that the other lacks. */
export const hasOwnEdits = (one: VersionVector, other: VersionVector): boolean =>
  [...one.entries()].some(([actor, last]) => !isReservedActor(actor) && last > other.get(actor))

/** Whether one of the copies may have edits that a migration of the other has not seen. */
export const needsConversion = (a: VersionVector, b: VersionVector): boolean =>
  (isMigratedFurther(a, b) && hasOwnEdits(b, a)) || (isMigratedFurther(b, a) && hasOwnEdits(a, b))
