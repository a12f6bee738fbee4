/** Writes the single change of a migration. Unlike `defineMigration`, it involves no schema and no container type. */
import { type ActorId, type ReplicaId, replicaOf } from '../causality/actor.ts'
import { unnamed } from '../causality/reserved-actors.ts'
import type { JsonValue } from '../codec/json.ts'
import { offsetsOf, overwritten } from '../codec/replace-bytes.ts'
import { BareDoc, loadBareDoc } from './bare-doc.ts'
import { type Change, openChange } from './change.ts'
import { CONTENT_MICROS, changeBy, contentActor, unnamedActor } from './content-actor.ts'
import { beganWith } from './migration-marks.ts'
import type { FieldSpecs, Fields, Schema } from './schema.ts'

/** @param doc a copy of the document whose actor is `unnamedActor` of the migration. */
export function migrationChange<S extends FieldSpecs>(
  doc: BareDoc<S, JsonValue>,
  migrate: (root: Fields<S>) => void,
): Uint8Array {
  // Record the migration even if it changed nothing, so that it does not run again.
  const made = openChange(doc.change(migrate, { timeMicros: CONTENT_MICROS, evenIfEmpty: true }) as Uint8Array)
  return changeBy(contentActor(made), made, doc.incarnation)
}

/** Returns an empty migration change with no dependencies. */
export function emptyMigration(replica: ReplicaId, incarnation: string): Uint8Array {
  return migrationChange(new BareDoc({ actor: unnamedActor(replica), incarnation }), () => {})
}

/** Returns a migration that edits a snapshot and keeps its schema. */
export function editingMigration<S extends FieldSpecs>(
  replica: ReplicaId,
  { snapshot, schema }: { readonly snapshot: Uint8Array; readonly schema: Schema<S> },
  edit: (root: Fields<S>) => void,
): Uint8Array {
  return migrationChange(loadBareDoc(snapshot, { actor: unnamedActor(replica), schema }), edit)
}

/**
 * Returns the change that a server stores for a received migration. Element ids in the migration's values are updated
 * with the final actor id, which was unknown when it ran. If the document never needed the migration, returns an empty
 * change, because older clients ignore the incarnation suffix and wait for a change by the migration's actor.
 */
export function storedMigration(change: Change): { readonly bytes: Uint8Array; readonly isSkipped: boolean } {
  const { actor, incarnation } = change.header
  const replica = replicaOf(actor)
  const isSkipped = beganWith(replica, incarnation)
  const bytes = isSkipped ? emptyMigration(replica, incarnation) : withIdsOf(change, unnamed(replica), actor).bytes
  return { bytes, isSkipped }
}

/** Returns the change with `before` replaced by `after` in element ids that its payload stores as strings. */
export function withIdsOf(change: Change, before: ActorId, after: ActorId): Change {
  const { bytes, payloadAt } = change
  return { ...change, bytes: overwritten(bytes, offsetsOf(bytes, `@${before}`, payloadAt), `@${after}`) }
}
