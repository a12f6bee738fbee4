/**
 * Migrations: steps that bring an old document into the form that a new release expects, once. A migration is a change that depends only on what the
 * document contains, with an author that is named by it: replicas that are equal make the same one. Replicas that differ make different ones, and
 * both would show when they meet, so that a host accepts only the first of each name.
 */
import { type ActorId, replicaOf } from '../causality/actor.ts'
import { isMigrationActor, migrationReplica, unnamed } from '../causality/reserved-actors.ts'
import type { JsonValue } from '../codec/json.ts'
import { offsetsOf, overwritten } from '../codec/replace-bytes.ts'
import type { Container, Place, TypeTable } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Spec } from '../kernel/spec.ts'
import type { Stamp } from '../kernel/writes.ts'
import { LwwRegister } from '../types/lww-register.ts'
import * as tags from '../types/tag-numbers.ts'
import { type Change, openChange } from './change.ts'
import { CONTENT_MICROS, changeBy, contentActor, isNamedByContent } from './content-actor.ts'
import { beganWith, emptyMigration, hasAuthor, incarnationSuffix, type Versioned } from './migration-marks.ts'
import { type MigrationPlan, PLAN } from './migration-plan.ts'
import { absentRecords, loadCopy, migrateDeletedNodes, SCRATCH } from './migration-trees.ts'
import { type NoPromise, refusePromise } from './no-promise.ts'
import { hideRetiredFields, retirementAuthors } from './retired-fields.ts'
import { type FieldSpecs, type Fields, type RootFields, type Schema, typesIn } from './schema.ts'

export interface Migration<S extends FieldSpecs = FieldSpecs> {
  readonly name: string
  /** What documents have afterwards. */
  readonly to: Schema<S>
  /** The types that old documents have, beside those of `to`. */
  readonly types: TypeTable
  /** Whether a document has been migrated, or was created by a client that had this migration. */
  isDone(doc: Versioned): boolean
  /**
   * The change that migrates a document, from its snapshot. The same for the same snapshot. Throws what the step throws.
   * @param types for documents with types that neither schema names.
   * @param onUnconverted gets what the step throws for deleted nodes of trees, which then keep their old form.
   */
  change(snapshot: Uint8Array, types?: TypeTable, onUnconverted?: (error: unknown) => void): Uint8Array
}

export interface MigrationSchemas<From extends FieldSpecs, To extends FieldSpecs> {
  /** Names the migration in all documents for ever: at most 110 bytes. */
  readonly name: string
  readonly from: Schema<From>
  readonly to: Schema<To>
}

/**
 * @param root where to write. Values that the old schema does not have, and that are there already, stay as they are.
 * @param before the document as it was, to read. It does not change meanwhile.
 */
export type MigrationStep<From extends FieldSpecs, To extends FieldSpecs, R = void> = (
  root: Fields<To>,
  before: RootFields<From>,
) => R & NoPromise<R>

/**
 * Defines a step that every old document takes once. It must do the same on every device and at any time: no random ids, no clock. Values that others write
 * meanwhile win over its own, and records that they delete stay deleted. If a tree has deleted nodes, the step is called a second time, to convert those.
 * Throws `CORE_ID_INVALID` for a name that is too long.
 */
export function defineMigration<From extends FieldSpecs, To extends FieldSpecs, R>(
  { name, from, to }: MigrationSchemas<From, To>,
  step: MigrationStep<From, To, R>,
): Migration<To> {
  const replica = migrationReplica(name)
  const [old, present] = [typesIn(from), typesIn(to)]
  const types: TypeTable = (tag, place) => {
    hideRetiredFields(place.site)
    return present(tag, place) ?? old(tag, place)
  }

  function change(
    snapshot: Uint8Array,
    known: TypeTable = types,
    onUnconverted?: (error: unknown) => void,
  ): Uint8Array {
    const written: TypeTable = (tag, place) => {
      return tag === tags.lww && typeIn(from, tag, place) === undefined ? new NewValue(place) : known(tag, place)
    }
    const before = loadCopy(snapshot, from, replica, known)
    const migration = { deleted: new Set<Container>() }
    const after = loadCopy(snapshot, to, replica, (tag, place) => {
      place.site.migration = migration
      return written(tag, place)
    })
    migration.deleted = absentRecords(after)
    const { doc } = after
    const migrate = (root: Fields<To>): void => {
      refusePromise(step(root, before.doc.root as RootFields<From>))
      migrateDeletedNodes(before, after, () => loadCopy(snapshot, to, SCRATCH, written), step, onUnconverted)
    }
    // Also where there was nothing to do, so that nobody looks again.
    const options = { timeMicros: CONTENT_MICROS, evenIfEmpty: true }
    const made = openChange(doc.change(migrate, options) as Uint8Array)
    return changeBy(contentActor(made), made, doc.incarnation)
  }
  const isDone = (doc: Versioned): boolean => beganWith(replica, doc.incarnation) || hasAuthor(doc, replica)
  const plan: MigrationPlan = {
    suffix: incarnationSuffix(replica),
    skip: ({ incarnation }) => emptyMigration(replica, incarnation),
    retirements: (position) =>
      retirementAuthors(from, to, position).map((author) => ({
        isDone: (doc) => hasAuthor(doc, author),
        change: ({ incarnation }) => emptyMigration(author, incarnation),
      })),
  }
  return Object.assign({ name, to, types, isDone, change }, { [PLAN]: plan })
}

/**
 * A value of a field that only the new schema has, which may have been written before the document is migrated. What a
 * migration writes counts as older, so this value stays.
 */
class NewValue extends LwwRegister {
  override set(value: JsonValue, stamp: Stamp = { timeMicros: CONTENT_MICROS }): void {
    super.set(value, stamp)
  }
}

/** The type that a schema has for a container. */
function typeIn(schema: Spec, tag: number, { parent, step }: Place): Spec | undefined {
  if (parent === undefined) return schema
  const around = typeIn(schema, parent[$.tag], parent[$.place])
  if (around === undefined) return undefined
  const { fields, inner = [] } = around
  // JSON, and maps without a type of values, hold anything.
  if (fields === undefined && inner.length !== 1) return around
  const spec = fields === undefined ? inner[0] : fields[step]
  return spec?.tag === tag ? spec : undefined
}

/** Whether a change is a migration, and not just under the name of one. */
export function isMigration(change: Change): boolean {
  const { actor } = change.header
  return isMigrationActor(actor) && isNamedByContent(withIdsOf(change, actor, unnamed(replicaOf(actor))))
}

/**
 * The change that a server stores for a migration that it is sent. Ids that the step has stored get the final name of
 * their author, which the step could not know. A document that began with the migration gets an empty change instead:
 * clients of earlier releases do not read that in the incarnation, and wait for the author to appear.
 */
export function storedMigration(change: Change): { readonly bytes: Uint8Array; readonly isSkipped: boolean } {
  const { actor, incarnation } = change.header
  const replica = replicaOf(actor)
  const isSkipped = beganWith(replica, incarnation)
  const bytes = isSkipped ? emptyMigration(replica, incarnation) : withIdsOf(change, unnamed(replica), actor).bytes
  return { bytes, isSkipped }
}

/** The change with another author in the element ids that its content has as text. */
function withIdsOf(change: Change, before: ActorId, after: ActorId): Change {
  const { bytes, payloadAt } = change
  return { ...change, bytes: overwritten(bytes, offsetsOf(bytes, `@${before}`, payloadAt), `@${after}`) }
}
