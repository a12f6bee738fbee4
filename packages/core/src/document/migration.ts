/**
 * A migration upgrades a document to a new schema, once. Its change depends only on the document's content and has a
 * content-addressed actor, so equal replicas produce the same change. Replicas that differ produce different changes,
 * which would both take effect after a merge, so a host accepts only the first migration of each name.
 */

import { type ReplicaId, replicaOf } from '../causality/actor.ts'
import { isMigrationActor, migrationReplica, unnamed } from '../causality/reserved-actors.ts'
import type { JsonValue } from '../codec/json.ts'
import { converter } from '../conversion/converter.ts'
import { learnSchema } from '../conversion/known-schemas.ts'
import { migratedFields, type Watch } from '../conversion/migrated-fields.ts'
import { upgradeSeeded } from '../conversion/seeded.ts'
import { pruneUndo } from '../conversion/undo-steps.ts'
import type { Container, TypeTable } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Stamp } from '../kernel/registers/writes.ts'
import { noteMigration } from '../platform/uses.ts'
import { LwwRegister } from '../types/lww-register.ts'
import * as tags from '../types/tag-numbers.ts'
import { BareDoc } from './bare-doc.ts'
import type { Change } from './change.ts'
import { CONTENT_MICROS, isNamedByContent, NOWHERE, unnamedActor } from './content-actor.ts'
import { hideUndeclaredFields, noteDroppedFields } from './dropped-fields.ts'
import { emptyMigration, migrationChange, withIdsOf } from './migration-change.ts'
import { hostOf, migrating } from './migration-host.ts'
import { hasAuthor, hasMigration, incarnationSuffix, type Versioned } from './migration-marks.ts'
import { type MigrationPlan, PLAN } from './migration-plan.ts'
import { absentRecords, type Copy, loadCopy, migrateDeletedNodes, SCRATCH } from './migration-trees.ts'
import { Migrator } from './migrator.ts'
import { type NoPromise, refusePromise } from './no-promise.ts'
import { hideRetiredFields, retirementAuthors } from './retired-fields.ts'
import { type FieldSpecs, type Fields, type RootFields, type Schema, typesIn } from './schema.ts'
import type { SchemaMigration } from './schema-migration.ts'
import { typeIn } from './type-in.ts'

/** A conversion of documents from one schema to the next. Create one with `defineMigration`. */
export interface Migration<S extends FieldSpecs = FieldSpecs> extends SchemaMigration {
  /** The schema after the migration. */
  readonly to: Schema<S>
}

/** The name of a migration and the schemas that it converts between. */
export interface MigrationSchemas<From extends FieldSpecs, To extends FieldSpecs> {
  /** The permanent identifier of the migration, at most 110 bytes. */
  readonly name: string
  /** The schema before the migration. */
  readonly from: Schema<From>
  /** The schema after the migration. */
  readonly to: Schema<To>
}

/**
 * Fills the fields of the new schema from the old ones. It must be synchronous and deterministic.
 * @param root the document to write to. Existing values in fields that only the new schema has are not overwritten.
 * @param before the old schema's fields before the migration, for reading. Writes to `root` do not affect it.
 */
export type MigrationStep<From extends FieldSpecs, To extends FieldSpecs, R = void> = (
  root: Fields<To>,
  before: RootFields<From>,
) => R & NoPromise<R>

interface RunOptions {
  readonly known?: TypeTable | undefined
  readonly author?: ReplicaId
  readonly watch?: Watch
  readonly onUnconverted?: ((error: unknown) => void) | undefined
}

/**
 * Adds a step to the schema `to`, after the migrations of `from`. It runs once on every old document, and must be
 * deterministic: no random ids, no clock. Concurrent writes win over its writes, and concurrently deleted records stay
 * deleted. The step is also called on copies, to convert deleted tree nodes and the late edits of earlier releases.
 * Throws `CORE_ID_INVALID` if the name is too long.
 */
export function defineMigration<From extends FieldSpecs, To extends FieldSpecs, R>(
  { name, from, to }: MigrationSchemas<From, To>,
  step: MigrationStep<From, To, R>,
): Migration<To> {
  const replica = migrationReplica(name)
  const old = typesIn(from)
  const present = typesIn(to)
  const types: TypeTable = (tag, place) => {
    hideRetiredFields(place.site)
    return present(tag, place) ?? old(tag, place)
  }

  function run(
    snapshot: Uint8Array,
    { known = types, author = replica, watch, onUnconverted }: RunOptions,
  ): Uint8Array {
    const migration = { deleted: new Set<Container>() }
    const written: TypeTable = (tag, place) => {
      place.site.migration = migration
      return tag === tags.lww && !typeIn(from, tag, place) ? new NewValue(place) : known(tag, place)
    }
    const load = <S extends FieldSpecs>(schema: Schema<S>, actor: ReplicaId, table: TypeTable): Copy<S> => {
      const copy = loadCopy(snapshot, schema, actor, table)
      hideUndeclaredFields(copy.doc[$.replica].site, schema, from)
      return copy
    }
    const before = load(from, author, known)
    const after = load(to, author, written)
    migration.deleted = absentRecords(after)
    watch?.(before.doc[$.replica].site, after.doc[$.replica].site)
    const migrate = (root: Fields<To>): void => {
      refusePromise(step(root, before.doc.root as RootFields<From>))
      migrateDeletedNodes(before, after, () => load(to, SCRATCH, written), step, onUnconverted)
    }
    return migrationChange(after.doc, migrate)
  }
  function fields(snapshot?: Uint8Array, known?: TypeTable): string[] {
    if (snapshot) return migratedFields(from, to, (watch) => run(snapshot, { known, watch }))
    try {
      return fields(new BareDoc({ actor: unnamedActor(replica), incarnation: NOWHERE }).snapshot())
    } catch {
      // A function that needs content does not show which fields it uses.
      return Object.keys(from.fields)
    }
  }
  const change: Migration['change'] = (snapshot, known, onUnconverted) => run(snapshot, { known, onUnconverted })
  const isDone = (doc: Versioned): boolean => hasMigration(doc, replica)
  const plan: MigrationPlan = {
    suffix: incarnationSuffix(replica),
    types,
    step: { name, isDone, change: (doc, ...rest) => change(doc.snapshot(), ...rest) },
    skip: { isDone, change: ({ incarnation }) => emptyMigration(replica, incarnation) },
    fields,
    convertible: {
      replica,
      from,
      to,
      runAs: (author, snapshot, known, watch) => run(snapshot, { known, author, watch }),
    },
    upgradeSeeded,
    pruneUndo,
    migrating,
    converter: (plans, client) => converter(plans, hostOf(plans, client)),
    start: (plans, client) => new Migrator(plans, hostOf(plans, client)),
    retirements: (position) =>
      retirementAuthors(from, to, position).map((author) => ({
        isDone: (doc) => hasAuthor(doc, author),
        change: ({ incarnation }) => emptyMigration(author, incarnation),
      })),
  }
  const migration = { name, to, types, isDone, change, [PLAN]: plan } as Migration<To>
  const all = [...(from.migrations ?? []), ...(to.migrations ?? []), migration]
  Object.assign(to, { migrations: [...new Map(all.map((each) => [each.name, each])).values()] })
  noteDroppedFields(from, to)
  noteMigration()
  learnSchema(to)
  return migration
}

/**
 * A register that exists only in the new schema and may have been written before the migration. The migration's write
 * gets the earliest timestamp, so the existing value wins.
 */
class NewValue extends LwwRegister {
  override set(value: JsonValue, stamp: Stamp = { timeMicros: CONTENT_MICROS }): void {
    super.set(value, stamp)
  }
}

/** Whether a change is a genuine migration: its content must match the hash in its actor id. */
export function isMigration(change: Change): boolean {
  const { actor } = change.header
  return isMigrationActor(actor) && isNamedByContent(withIdsOf(change, actor, unnamed(replicaOf(actor))))
}
