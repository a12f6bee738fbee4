/**
 * Converts records that undo has brought back from before a migration.
 *
 * A step can only convert a whole document. So the migrations run again on a scratch copy, and a change of the local
 * user gives the restored records the values that they have there.
 */
import { type ActorId, type ReplicaId, replicaOf } from '../causality/actor.ts'
import { migrationReplica } from '../causality/reserved-actors.ts'
import { refuse } from '../errors.ts'
import type { Container, ContainerSite, Effect } from '../kernel/container.ts'
import { insertedBy } from '../kernel/list-undo.ts'
import * as $ from '../kernel/members.ts'
import { jsonBy, type Spec } from '../kernel/spec.ts'
import { rewrite } from '../map/rewrite.ts'
import * as tags from '../types/tag-numbers.ts'
import { counterpart } from './address.ts'
import { openChange } from './change.ts'
import { unnamedActor } from './content-actor.ts'
import { SchemaDoc } from './doc.ts'
import type { Json } from './json-values.ts'
import { emptyMigration } from './migration-marks.ts'
import type { MigrationPlan } from './migration-plan.ts'
import { SCRATCH } from './migration-trees.ts'

export const convertRestored: MigrationPlan['convertRestored'] = (doc, migrations, effects, authors) => {
  const ran = authors.filter((author) => doc.known(author) > 0 && !isSkipped(author)).map(replicaOf)
  const missed = migrations.filter(({ name }) => ran.includes(migrationReplica(name)))
  const records = restoredBy(effects).filter((record) => !hasWritesOf(record, ran))
  const [last, site] = [migrations.at(-1), records[0]?.[$.place].site]
  if (missed.length === 0 || last === undefined || site?.types === undefined) return
  // Only the last schema may give the document's containers their handles.
  if (!last.isDone(doc)) refuse('CORE_PRECONDITION_FAILED', `the document lacks "${last.name}"`)
  const { types } = site
  const scratch = SchemaDoc.load(doc.snapshot(), { schema: last.to, actor: unnamedActor(SCRATCH), types })
  for (const migration of missed) scratch.apply(migration.change(scratch.snapshot(), types))
  doc.change(() => {
    for (const record of records) {
      const converted = counterpart(record, scratch)
      if (!converted?.[$.shows]()) refuse('CORE_PRECONDITION_FAILED', 'it removes the record')
      withoutOtherFields([site, converted[$.place].site], () => write(record, converted, last.to))
    }
  })
}

/** Whether a migration only says that the document never had the old form. */
function isSkipped(author: ActorId): boolean {
  return openChange(emptyMigration(replicaOf(author), 'any')).header.actor === author
}

/** The elements, values of keys and nodes that a change has made, without those inside another one. */
function restoredBy(effects: readonly Effect[]): Container[] {
  const made = new Set(effects.flatMap(madeBy))
  const isInside = ({ [$.place]: { parent } }: Container): boolean =>
    parent !== undefined && (made.has(parent) || isInside(parent))
  return [...made].filter((each): each is Container => each?.[$.shows]() === true && !isInside(each))
}

function madeBy([container, inverse]: Effect): (Container | undefined)[] {
  const [does, name, tag] = inverse
  if (does === 'disappear') return [container[$.find]?.(name as string, tag as number)]
  if (does === 'erase') return (name as string[]).map((id) => container[$.find]?.(id))
  if (container[$.tag] !== tags.rga) return []
  const list = container as Parameters<typeof insertedBy>[0]
  return insertedBy(list, inverse).map(([, index]) => list[$.find](index))
}

/** A migration that was concurrent with the removal of a key has converted its value already. */
function hasWritesOf(record: Container, migrations: readonly ReplicaId[]): boolean {
  const { actors } = record[$.place].site
  const authors = new Set<number>()
  record[$.visitAuthors]((actor) => authors.add(actor))
  return [...authors].some((actor) => migrations.includes(replicaOf(actors.id(actor))))
}

/** Runs a task for which an empty field does not show the value of its former type, which may look converted. */
function withoutOtherFields(sites: readonly ContainerSite[], task: () => void): void {
  const before = sites.map(({ isRetired }) => isRetired)
  for (const site of sites) site.isRetired = () => true
  try {
    task()
  } finally {
    for (const [i, site] of sites.entries()) site.isRetired = before[i]
  }
}

function write(record: Container, converted: Container, schema: Spec): void {
  const found = specOf(record, schema)
  if (found === undefined) return
  const { spec, container } = found
  if (container === record) rewrite(record, spec, jsonBy(spec, record), jsonBy(spec, converted))
  else (spec.handle(container) as Json).set(record.path().slice(container.path().length), converted.toJSON())
}

/** The type of a container, or of the JSON value that it is a part of. Undefined where the schema has none. */
function specOf(container: Container, schema: Spec): { spec: Spec; container: Container } | undefined {
  const { parent, step } = container[$.place]
  if (parent === undefined) return { spec: schema, container }
  const around = specOf(parent, schema)
  if (around === undefined || 'fill' in around.spec) return around
  const { fields, inner } = around.spec
  const spec = fields === undefined ? inner?.[0] : fields[step]
  return spec?.tag === container[$.tag] ? { spec, container } : undefined
}
