/**
 * What the client SDK needs of a migration beyond its public members. The code is reached through the migration, so
 * that pages without migrations do not contain it.
 */
import type { ActorId } from '../causality/actor.ts'
import type { Effect } from '../kernel/container.ts'
import type { SchemaDoc } from './doc.ts'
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
  /**
   * Converts what an undo has restored, by a further change. If it throws, it has changed nothing.
   * @param migrations the application's list.
   * @param authors of the migrations that the document has taken since the undone step.
   */
  convertRestored(
    doc: Pick<SchemaDoc, 'incarnation' | 'known' | 'snapshot' | 'version'> & { change(mutate: () => void): unknown },
    migrations: readonly Migration[],
    effects: readonly Effect[],
    authors: readonly ActorId[],
  ): void
}

export const PLAN: unique symbol = Symbol.for('joinery.plan')

/** Undefined for a migration that `defineMigration` has not made. */
export function planOf(migration: Migration): MigrationPlan | undefined {
  return (migration as { readonly [PLAN]?: MigrationPlan })[PLAN]
}
