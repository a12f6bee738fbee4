/** Sorts unsent changes by the seed on which they were made. */
import type { ActorId } from '../causality/actor.ts'
import { isSeedActor } from '../causality/reserved-actors.ts'
import type { ChangeHeader } from '../document/change.ts'

interface Headed {
  readonly header: ChangeHeader
}

/** A seed, followed by the edits that depend on nothing else, in causal order. */
export type SeededHistory<C> = readonly [C, ...C[]]

/** Returns the history of each seed among some changes, in the order of the seeds. Changes may occur twice. */
export function seededHistories<C extends Headed>(changes: readonly C[]): SeededHistory<C>[] {
  const seeds = changes.filter(({ header }) => isSeedActor(header.actor))
  return [...Map.groupBy(seeds, ({ header }) => header.actor).values()].map(([seed]) => historyOf(seed as C, changes))
}

function historyOf<C extends Headed>(seed: C, changes: readonly C[]): SeededHistory<C> {
  const history: [C, ...C[]] = [seed]
  const reached = new Map<ActorId, number>([[seed.header.actor, seed.header.length]])
  const known = (actor: ActorId): number => reached.get(actor) ?? 0
  for (let count = 0; count < history.length;) {
    count = history.length
    for (const change of changes) {
      const { actor, first, length, deps } = change.header
      const follows = first === known(actor) + 1 && (first > 1 || deps.length > 0)
      if (!follows || deps.some((dep) => known(dep.actor) < dep.counter)) continue
      reached.set(actor, first + length - 1)
      history.push(change)
    }
  }
  return history
}
