import type { TypeTable } from '../kernel/container.ts'
import type { Versioned } from './migration-marks.ts'

/** A migration as its schema lists it. */
export interface SchemaMigration {
  /** Identifies the migration. Do not change it once documents have been migrated. */
  readonly name: string
  /** The container types of both the old and the new schema. */
  readonly types: TypeTable
  /** Whether a document has been migrated, or was created by a client that had this migration. */
  isDone(doc: Versioned): boolean
  /**
   * Computes the migration change deterministically from a snapshot. Rethrows errors from the step.
   * @param types needed if the document contains types that are in neither schema.
   * @param onUnconverted receives errors that the step throws for deleted tree nodes, which then stay unmigrated.
   */
  change(snapshot: Uint8Array, types?: TypeTable, onUnconverted?: (error: unknown) => void): Uint8Array
}
