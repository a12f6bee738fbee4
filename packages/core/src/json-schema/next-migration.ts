/** Lets a server that has loaded an application's schemas run their migrations. */
import type { JsonValue } from '../codec/json.ts'
import type { BareDoc } from '../document/bare-doc.ts'
import { planOf, typesOfMigrations } from '../document/migration-plan.ts'
import { stepsOf } from '../document/migrator.ts'
import type { FieldSpecs } from '../document/schema.ts'
import type { SchemaMigration } from '../document/schema-migration.ts'

/** Returns the change of the first migration or marker that a document lacks. Rethrows errors of the migration. */
export type NextMigration = (
  doc: Pick<BareDoc, 'incarnation' | 'version' | 'snapshot'>,
  onUnconverted: (cause: unknown) => void,
) => Uint8Array | undefined

/** A symbol, so that the description stays JSON. The code belongs to the application's copy of the library. */
const NEXT: unique symbol = Symbol.for('joinery.nextMigration')

export function withMigrating<D extends object>(description: D, migrations: readonly SchemaMigration[]): D {
  const value: NextMigration = (doc, onUnconverted) => {
    const step = stepsOf(migrations.map(planOf), doc.incarnation, false).find((each) => !each.isDone(doc))
    const [migration, types] = [migrations.find(({ name }) => name === step?.name), typesOfMigrations(migrations)]
    if (migration) return migration.change(doc.snapshot(), types, onUnconverted)
    return step?.change(doc as BareDoc<FieldSpecs, JsonValue>, types, onUnconverted)
  }
  return Object.defineProperty(description, NEXT, { value })
}

export const migratingOf = (description: object): NextMigration | undefined => Reflect.get(description, NEXT)
