/** Lets a server that has loaded an application's schemas run their migrations. */
import { planOf, type StepInput, typesOfMigrations } from '../document/migration-plan.ts'
import { stepsOf } from '../document/migration-steps.ts'
import type { SchemaMigration } from '../document/schema-migration.ts'

/** Returns the change of the first migration or marker that a document lacks. Its errors name the migration. */
export type NextMigration = (doc: StepInput, onUnconverted: (cause: unknown) => void) => Uint8Array | undefined

/** A symbol, so that the description stays JSON. The code belongs to the application's copy of the library. */
const NEXT: unique symbol = Symbol.for('joinery.nextMigration')

export function withMigrating<D extends object>(description: D, migrations: readonly SchemaMigration[]): D {
  const value: NextMigration = (doc, onUnconverted) => {
    const step = stepsOf(migrations.map(planOf), doc.incarnation, false).find((each) => !each.isDone(doc))
    try {
      return step?.change(doc, typesOfMigrations(migrations), onUnconverted)
    } catch (cause) {
      throw new Error(`the migration "${step?.name}" failed: ${cause}`, { cause })
    }
  }
  return Object.defineProperty(description, NEXT, { value })
}

export const migratingOf = (description: object): NextMigration | undefined => Reflect.get(description, NEXT)
