/**
 * What the client SDK needs of a migration beyond its public members. The code is reached through the migration, so
 * that pages without migrations do not contain it.
 */
import type { Migration } from './migration.ts'
import type { Versioned } from './migration-marks.ts'

/** An empty change that a document takes once. */
export interface Mark {
  isDone(doc: Versioned): boolean
  change(doc: { readonly incarnation: string }): Uint8Array
}

export interface MigrationPlan {
  /** What a new document adds to its incarnation to say that it began with this migration. */
  readonly suffix: string
  /** The change that makes a document count as migrated without running the step. */
  readonly skip: Mark['change']
  /**
   * One mark for each field that gets another type.
   * @param position the index of the migration in the application's list.
   */
  retirements(position: number): readonly Mark[]
}

export const PLAN: unique symbol = Symbol.for('joinery.plan')

/** Undefined for a migration that `defineMigration` has not made. */
export function planOf(migration: Migration): MigrationPlan | undefined {
  return (migration as { readonly [PLAN]?: MigrationPlan })[PLAN]
}
