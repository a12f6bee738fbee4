/** What a client does when the server refuses edits that an earlier release of the application has left. */
import { encodeBundle } from '../document/bundle.ts'
import { openChange } from '../document/change.ts'
import { countSuffixes } from '../document/migration-marks.ts'
import type { ConversionHost, Converter, MigrationPlan } from '../document/migration-plan.ts'
import { inputOf, stepsOf } from '../document/migration-steps.ts'
import { type Outgoing, outdatedBatches, separated, storedParts } from './batches.ts'
import { closedLevel } from './closed-fields.ts'
import { Conversion } from './convert.ts'
import { isMigratedFurther } from './divergence.ts'
import { levelOf } from './levels.ts'
import { bringBack } from './recovery.ts'
import { advance } from './seeded.ts'
import { type Convertible, loadParts } from './trial.ts'

const BUNDLE_CHANGES_MAX = 5_000
const BUNDLE_BYTES_MAX = 2 ** 22

export function converter<E>(plans: readonly MigrationPlan[], host: ConversionHost<E>): Converter {
  const migrations = plans.flatMap(({ convertible }) => convertible ?? [])
  let hasFailed = false
  const run = (obstacle: Parameters<Converter>[0]): Promise<boolean> => {
    if (obstacle === 'diverged') return bringBack(plans, host)
    return obstacle ? advance(plans, host, obstacle) : attempt(plans, migrations, host)
  }
  return async (obstacle) => {
    const release = await host.lock()
    try {
      const isCurrent = await run(obstacle)
      hasFailed = false
      return isCurrent
    } catch (cause) {
      // After one more try the session names the refused edit, unless only the conversion shows what is wrong with it.
      const kind = host.failureOf(cause)
      if (kind === 'later' || kind === 'unreadable' || kind === 'closed') return true
      hasFailed = !hasFailed
      if (hasFailed) return true
      if (obstacle !== 'diverged' || kind !== undefined) throw cause
      host.warn('the local copy cannot be merged with the restored one', cause)
      return 'unmergeable'
    } finally {
      release?.()
    }
  }
}

async function attempt<E>(
  plans: readonly MigrationPlan[],
  migrations: readonly Convertible[],
  host: ConversionHost<E>,
): Promise<boolean> {
  const level = migrations.length
  const unsent = await separated(await host.unsent(), async () => host.decrypt(await host.download()))
  const { replica, types } = host
  const { doc } = replica
  if (Math.max(closedLevel(doc), countSuffixes(doc.incarnation)) > level) return false
  // Another tab has converted them, or the document has yet to show that it is ahead.
  if (unsent.outgoing.every(({ actor }) => levelOf(actor) >= level)) return true
  // Fields are closed before they are migrated, so the edits may be refused while a migration is still to come.
  const [first] = unsent.edits
  const stored = inputOf(loadParts(storedParts(unsent), first ? openChange(first).header.incarnation : '', types))
  const input = { ...stored, incarnation: doc.incarnation }
  if (isMigratedFurther(input.version(), doc.version())) return true
  const step = stepsOf(plans, doc.incarnation, false).find((each) => each.name && !each.isDone(input))
  if (step) {
    await host.submit(
      step.change(input, types, (cause) => host.warn('a migration failed for deleted nodes', cause)),
      true,
    )
    return true
  }
  const conversion = new Conversion(migrations, types, doc)
  for (const batch of outdatedBatches(unsent, level)) conversion.add(batch)
  for (const edits of conversion.unconverted) host.stash(edits)
  // Meanwhile, a tab of the earlier release may have made further edits.
  const converted = new Map(unsent.outgoing.map(({ actor, last }) => [actor, last]))
  const { outgoing } = await host.unsent()
  const end = outgoing.findIndex(({ actor, last }) => levelOf(actor) < level && last > (converted.get(actor) ?? 0))
  for (const bundle of bundlesOf(end < 0 ? outgoing : outgoing.slice(0, end))) await host.send(bundle, level)
  return true
}

function* bundlesOf(changes: readonly Outgoing[]): Generator<Uint8Array> {
  let [bundle, size] = [[] as Uint8Array[], 0]
  for (const { bytes } of changes) {
    if (bundle.length === BUNDLE_CHANGES_MAX || (bundle.length > 0 && size + bytes.length > BUNDLE_BYTES_MAX)) {
      yield encodeBundle(bundle)
      ;[bundle, size] = [[], 0]
    }
    bundle.push(bytes)
    size += bytes.length
  }
  if (bundle.length > 0) yield encodeBundle(bundle)
}
