/** Merges a device's copy with that of a server which has lost changes, if only one of them has seen a migration. */
import { migrationReplica } from '../causality/reserved-actors.ts'
import { readableSnapshot } from '../document/bare-doc.ts'
import { openChange } from '../document/change.ts'
import { writtenFields } from '../document/change-fields.ts'
import { patchesOf } from '../document/history.ts'
import { migrationChange, storedMigration } from '../document/migration-change.ts'
import { hasMigration } from '../document/migration-marks.ts'
import type { ConversionHost, MigrationPlan } from '../document/migration-plan.ts'
import { inputOf } from '../document/migration-steps.ts'
import { openSnapshot } from '../document/snapshot.ts'
import type { TypeTable } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Patch } from '../kernel/patch.ts'
import { storedParts } from './batches.ts'
import { closedLevel } from './closed-fields.ts'
import { type Unconverted, unconverted } from './convert.ts'
import { differenceOf } from './difference.ts'
import { type Convertible, type Doc, loadParts, Trial } from './trial.ts'

const CONVERSION = '~recovered'

/** The device's copy stays as it is, and later receives the result. Returns false if the page has to reload. */
export async function bringBack<E>(all: readonly MigrationPlan[], host: ConversionHost<E>): Promise<boolean> {
  const { replica, types } = host
  const carrier = host.stored()
  const { history } = await carrier.unsent()
  const { doc: outer, state } = carrier
  const ownTypes = outer[$.replica].site.types as TypeTable
  const parts = storedParts({ history, edits: state?.pending.map(({ bytes }) => bytes) ?? [] })
  const merged = loadParts(parts, outer.incarnation, ownTypes)
  const stored = [merged.snapshot(), await host.download()]
  const copies = await Promise.all(stored.map(host.decrypt))

  const plans = all.filter(({ convertible }) => convertible)
  const union = loadParts(copies, '', types)
  if (closedLevel(union) > plans.length) return false
  const levelOf = (version: Doc['version']): number =>
    plans.findLastIndex(({ step }) => step.isDone({ incarnation: replica.doc.incarnation, version })) + 1
  const sides = copies.map((snapshot) => ({ snapshot, level: levelOf(() => openSnapshot(snapshot).version) }))
  const [behind, ahead] = sides.toSorted((a, b) => a.level - b.level) as [Side, Side]

  const [changes, reports] = [[] as Uint8Array[], [] as Unconverted[]]
  const add = (change: Uint8Array): void => {
    union.apply(storedMigration(openChange(change)).bytes)
    changes.push(change)
  }
  const missed = plans.slice(behind.level, ahead.level).map(({ convertible }) => convertible as Convertible)
  const conversion = missed[0] && convert(new Trial(missed, types, union.incarnation), behind, ahead, union, reports)
  if (conversion) add(conversion)
  // Once fields are closed, a migration may be on its way that was computed from one copy alone. This one prevails.
  for (const { step } of plans.slice(ahead.level, closedLevel(union)))
    add(step.change(inputOf(union), types, (cause) => host.warn('a migration failed for deleted nodes', cause)))

  merged.apply(stored[1] as Uint8Array)
  for (const change of changes) merged.apply(storedMigration(openChange(await host.encrypt(change))).bytes)
  await host.send(merged.snapshot(), plans.length)
  for (const report of reports) host.stash(report)
  return true
}

interface Side {
  readonly snapshot: Uint8Array
  readonly level: number
}

/**
 * The conversion is a numbered migration, so that two conversions of the same edits never merge.
 * Returns undefined if it would be empty.
 */
function convert(trial: Trial, behind: Side, ahead: Side, union: Doc, reports: Unconverted[]): Uint8Array | undefined {
  let number = 1
  while (hasMigration(union, migrationReplica(CONVERSION + number))) number += 1
  const author = migrationReplica(CONVERSION + number)
  const { timeMicros } = openSnapshot(behind.snapshot)
  const report = (patches: readonly Patch[], cause: unknown) =>
    reports.push(unconverted({ id: `${author}@${timeMicros}`, timeMicros, changes: [] }, patches, cause))
  const target = loadParts([readableSnapshot(union)], '', union[$.replica].site.types as TypeTable, author)
  try {
    const write = differenceOf(trial, { base: [ahead.snapshot], parts: [behind.snapshot], timeMicros })
    const change = migrationChange(target, () => {
      const omitted = write(target)
      if (omitted) report(omitted.patches, omitted.reason)
    })
    return writtenFields(openChange(change)).length > 0 ? change : undefined
  } catch (cause) {
    report(patchesOf(trial.loadOld([ahead.snapshot]), [behind.snapshot]), cause)
    return undefined
  }
}
