/** Finds the schema of a document that the application has not opened, by the names of its migrations. */
import type { Struct } from '../containers/struct.ts'
import { countSuffixes } from '../document/migration-marks.ts'
import { planOf } from '../document/migration-plan.ts'
import type { Schema } from '../document/schema.ts'
import * as $ from '../kernel/members.ts'
import { closedLevel } from './closed-fields.ts'
import { schemaLevel } from './levels.ts'
import type { Doc } from './trial.ts'

/** Weak, because a program may define schemas again and again. */
let defined: WeakRef<Schema>[] = []

export function learnSchema(schema: Schema): void {
  defined = [...defined.filter((each) => (each.deref() ?? schema) !== schema), new WeakRef(schema)]
}

/** Returns the earliest schema that may write the document, unless another fits as well. */
export function schemaFor(doc: Doc): Schema | undefined {
  const fitting = defined.flatMap((each) => each.deref() ?? []).filter((schema) => fits(schema, doc))
  const level = Math.min(...fitting.map(schemaLevel))
  const [schema, rival] = fitting.filter((each) => schemaLevel(each) === level)
  return rival ? undefined : schema
}

function fits(schema: Schema, doc: Doc): boolean {
  const plans = schema.migrations?.map(planOf) ?? []
  if (plans.length < Math.max(closedLevel(doc), countSuffixes(doc.incarnation))) return false
  // Documents of another kind may have a migration of the same name.
  const forms = [schema, ...plans.flatMap(({ convertible }) => convertible?.from ?? [])]
  const parts = (doc.find([]) as Struct)[$.parts]()
  return (
    plans.some(({ step }) => step.isDone(doc)) &&
    parts.every(({ name, tag }) => forms.some(({ fields }) => fields[name]?.tag === tag))
  )
}
