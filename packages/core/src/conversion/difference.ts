/** What some edits of the old form amount to in the new one: the difference of two runs of the migrations. */
import { readableSnapshot } from '../document/bare-doc.ts'
import type { Patch } from '../kernel/patch.ts'
import type { Target } from '../kernel/repetition.ts'
import { WritesSince } from '../repeat/writes.ts'
import { Counterparts } from './counterparts.ts'
import { Merge } from './merge.ts'
import type { Convertible, Doc, Trial } from './trial.ts'

export interface Edits {
  readonly base: readonly Uint8Array[]
  /** Changes or snapshots that apply to `base`. */
  readonly parts: readonly Uint8Array[]
  readonly timeMicros: number
}

/** The parts of a difference that have no place in the real document. */
export interface Omitted {
  readonly reason: string
  readonly patches: readonly Patch[]
}

/**
 * Runs the migrations, and rethrows their errors.
 * @returns a function that writes the difference inside a change of `target`.
 */
export function differenceOf(trial: Trial, { base, parts, timeMicros }: Edits): (target: Doc) => Omitted | undefined {
  const old = trial.loadOld(base)
  const seen = old.version()
  const before = trial.migrate(old)
  for (const part of parts) old.apply(part)
  // The real document has the edits too, beside the migration.
  before.apply(readableSnapshot(old))
  const after = trial.migrate(old)

  const written = new WritesSince({
    known: (actor) => (old.known(actor) > seen.get(actor) ? seen.get(actor) : Infinity),
  })
  const merge = new Merge((trial.migrations.at(-1) as Convertible).to, new Counterparts(trial), written)
  return (target) => {
    const [was, is, to] = [before, after, target].map((doc) => doc.find([])) as [Target, Target, Target]
    merge.write({ before: was, after: is, stored: to, timeMicros })
    const { omitted } = merge
    return omitted[0] && { reason: omitted[0].reason, patches: omitted.map(({ patch }) => patch) }
  }
}
