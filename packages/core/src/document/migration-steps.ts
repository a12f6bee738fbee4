/** The steps that bring a document up to a schema. */
import type { JsonValue } from '../codec/json.ts'
import { closedLevel, closingReplica } from '../conversion/closed-fields.ts'
import { type BareDoc, readableSnapshot } from './bare-doc.ts'
import { emptyMigration } from './migration-change.ts'
import type { MigrationPlan, Step, StepInput } from './migration-plan.ts'
import type { FieldSpecs } from './schema.ts'

export const inputOf = (doc: BareDoc<FieldSpecs, JsonValue>): StepInput => ({
  incarnation: doc.incarnation,
  version: () => doc.version(),
  find: (path) => doc.find(path),
  snapshot: () => readableSnapshot(doc),
})

/**
 * Returns the steps to run, in order. A migration's fields are closed first, so that it misses no edit that the server
 * has accepted there.
 * @param isNew whether the document was created on this device, even if its incarnation has no suffix.
 */
export function stepsOf(plans: readonly MigrationPlan[], incarnation: string, isNew: boolean): Step[] {
  const first = plans.findLastIndex(({ suffix }) => suffix && incarnation.includes(suffix)) + 1
  const later = plans.slice(first)
  return [
    ...(first > 0 ? [closing(first, () => plans.slice(0, first).flatMap((plan) => plan.fields?.() ?? []))] : []),
    ...later.flatMap((plan, i) => migrating(plan, first + i + 1, isNew)),
    ...later.flatMap((plan, i) => plan.retirements(first + i)),
  ]
}

function migrating({ step, skip, fields }: MigrationPlan, level: number, isNew: boolean): Step[] {
  const main = isNew ? skip : step
  if (!fields) return [main]
  const marker = closing(level, (doc, types) => (isNew || step.isDone(doc) ? fields() : fields(doc.snapshot(), types)))
  // Once the migration has run, the marker is no reason to report the document as behind.
  const named = { ...marker, name: main.name, isDone: (doc) => marker.isDone(doc) || main.isDone(doc) } satisfies Step
  return [named, main, marker]
}

function closing(level: number, fieldsOf: (...input: Parameters<Step['change']>) => readonly string[]): Step {
  return {
    isDone: (doc) => closedLevel(doc) >= level,
    change(doc, ...rest) {
      const fields = [...new Set(fieldsOf(doc, ...rest))]
      return emptyMigration(closingReplica({ level, fields }), doc.incarnation)
    },
  }
}
