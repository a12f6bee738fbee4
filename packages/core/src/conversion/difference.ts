/** What some edits of the old form amount to in the new one: the difference of two runs of the migrations. */
import { readableSnapshot } from '../document/bare-doc.ts'
import type { Patch } from '../kernel/patch.ts'
import type { Target } from '../kernel/repetition.ts'
import { Counterparts } from './counterparts.ts'
import { applyEdits, type Edits, EditTimes } from './edit-times.ts'
import { Inputs } from './inputs.ts'
import { Merge } from './merge.ts'
import type { Convertible, Doc, Trial } from './trial.ts'

/** The parts of a difference that have no place in the real document. */
export interface Omitted {
  readonly reason: string
  readonly patches: readonly Patch[]
}

/**
 * Runs the migrations, and rethrows their errors.
 * @returns a function that writes the difference inside a change of `target`.
 */
export function differenceOf(trial: Trial, edits: Edits): (target: Doc) => Omitted | undefined {
  const old = trial.loadOld(edits.base)
  const before = trial.migrate(old)
  const edited = applyEdits(old, edits)
  // The real document has the edits too, beside the migration.
  before.apply(readableSnapshot(old))
  const inputs = new Inputs()
  const after = trial.migrate(old, inputs)

  let times: EditTimes | undefined
  const { to: schema } = trial.migrations.at(-1) as Convertible
  const merge = new Merge(schema, new Counterparts(trial), (...register) => {
    times ??= new EditTimes(trial, edits, edited, after, inputs)
    return times.of(...register)
  })
  return (target) => {
    const [was, is, to] = [before, after, target].map((doc) => doc.find([])) as [Target, Target, Target]
    merge.write({ before: was, after: is, stored: to })
    const { omitted } = merge
    return omitted[0] && { reason: omitted[0].reason, patches: omitted.map(({ patch }) => patch) }
  }
}
