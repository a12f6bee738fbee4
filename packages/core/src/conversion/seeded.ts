/** Seeds can be compared only in one form, so a document that this device has begun is migrated before it is merged. */
import { unnamed } from '../causality/reserved-actors.ts'
import { type Change, openChange } from '../document/change.ts'
import { writtenFields } from '../document/change-fields.ts'
import { withIdsOf } from '../document/migration-change.ts'
import type { ConversionHost, MigrationPlan, Step, Upgraded } from '../document/migration-plan.ts'
import { inputOf, stepsOf } from '../document/migration-steps.ts'
import { typeIn } from '../document/type-in.ts'
import { refuse } from '../errors.ts'
import type { TypeTable } from '../kernel/container.ts'
import { outdatedBatches } from './batches.ts'
import { Conversion } from './convert.ts'
import { levelOf } from './levels.ts'
import { isOutdated } from './outdated.ts'
import { type Convertible, type Doc, loadParts, scratch } from './trial.ts'

export function upgradeSeeded(
  plans: readonly MigrationPlan[],
  types: TypeTable,
  history: readonly Uint8Array[],
  stored: Doc,
): Upgraded | 'waits' | undefined {
  const edits = history.slice(1).map((bytes) => openChange(bytes))
  const names = [...new Set(edits.flatMap((edit) => writtenFields(edit).map(({ name }) => name)))]
  if (dueStep(plans, stored) && plans.some((plan) => concerns(plan, names))) return 'waits'
  const isOld = ({ header }: Change): boolean => levelOf(header.actor) < plans.length
  if (!edits.some((edit) => isOld(edit) && isOutdated(stored, edit))) return undefined
  try {
    return upgrade(
      plans.flatMap(({ convertible }) => convertible ?? []),
      types,
      history,
    )
  } catch (cause) {
    return refuse('CORE_PRECONDITION_FAILED', `a migration failed for the seed: ${cause}`)
  }
}

/** Whether a migration adds, changes or uses any of some root fields. */
function concerns({ convertible, fields }: MigrationPlan, names: readonly string[]): boolean {
  const used = fields?.() ?? []
  return names.some((name) => used.includes(name) || !convertible?.from.fields[name])
}

/** Submits the next step of the server's document. Returns false if it has none, because this release is behind. */
export async function advance<E>(
  plans: readonly MigrationPlan[],
  host: ConversionHost<E>,
  stored: Doc,
): Promise<boolean> {
  const warn = (cause: unknown): void => host.warn('a migration failed for deleted nodes', cause)
  const change = dueStep(plans, stored)?.change(inputOf(stored), host.types, warn)
  if (change) await host.submit(change, true)
  return change !== undefined
}

const dueStep = (plans: readonly MigrationPlan[], doc: Doc): Step | undefined =>
  stepsOf(plans, doc.incarnation, false).find((step) => step.name && !step.isDone(doc))

function upgrade(migrations: readonly Convertible[], types: TypeTable, history: readonly Uint8Array[]): Upgraded {
  const [seed, ...edits] = history as [Uint8Array, Uint8Array, ...Uint8Array[]]
  const { actor: first, incarnation } = openChange(edits[0]).header
  const beginning = [seed]
  for (const { replica, runAs } of migrations.slice(levelOf(first))) {
    const change = openChange(runAs(replica, loadParts(beginning, incarnation, types).snapshot(), types, () => {}))
    beginning.push(withIdsOf(change, unnamed(replica), change.header.actor).bytes)
  }
  const batches = outdatedBatches({ history: [seed], edits, outgoing: [] }, migrations.length)
  const target = loadParts([...beginning, ...edits], incarnation, types, scratch('writer'))
  target.subscribe(({ bytes }) => edits.push(bytes as Uint8Array))
  const conversion = new Conversion(migrations, types, target)
  for (const batch of batches) conversion.add(batch)
  const { to } = migrations.at(-1) as Convertible
  const current: TypeTable = (tag, place) => (typeIn(to, tag, place) ? types(tag, place) : undefined)
  const { unconverted } = conversion
  return { beginning, edits, unconverted, load: (parts) => loadParts(parts, incarnation, current) }
}
