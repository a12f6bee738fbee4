/**
 * Migration internals used by the client SDK. They are attached to the migration object, so that bundlers can drop them
 * from applications without migrations.
 */
import type { readableSnapshot } from './bare-doc.ts'
import type { Versioned } from './migration-marks.ts'

/** An empty change that is applied to a document once. */
export interface Mark {
  isDone(doc: Versioned): boolean
  change(doc: { readonly incarnation: string }): Uint8Array
}

export interface MigrationPlan {
  /** The suffix that a new document adds to its incarnation to show that it does not need this migration. */
  readonly suffix: string
  /** A change that marks a document as migrated without running the migration function. */
  readonly skip: Mark['change']
  /** Returns the input of the migration, which need not include fields of unknown types. */
  readonly snapshot: typeof readableSnapshot
  /**
   * Returns one marker change for each field whose type changes.
   * @param position the index of the migration in the application's list.
   */
  retirements(position: number): readonly Mark[]
}

export const PLAN: unique symbol = Symbol.for('joinery.plan')

/** Returns a migration's plan, or undefined if the migration was not created by `defineMigration`. */
export function planOf(migration: object): MigrationPlan | undefined {
  return (migration as { readonly [PLAN]?: MigrationPlan })[PLAN]
}
