/** The deletions that a standalone list or text has received before the ids. They are part of its state. */
import { CausalContext, subtractRuns } from '../../causality/causal-context.ts'
import * as $ from '../members.ts'
import type { EarlyDeletions, Ordered } from './ordered.ts'
import { knownIn } from './pieces.ts'
import { type Ids, toIds } from './runs.ts'

export function deferDeletion(container: object, { actor, counter, count }: Ids): void {
  const list = container as Ordered<unknown>
  list[$.place].site.mentioned.add(actor)
  const early = (list[$.early] as DeferredIds | undefined) ?? new DeferredIds(list)
  list[$.early] = early
  early.add(actor, counter, counter + count - 1)
}

class DeferredIds extends CausalContext implements EarlyDeletions {
  readonly #list: Ordered<unknown>

  constructor(list: Ordered<unknown>) {
    super()
    this.#list = list
  }

  applyTo({ actor, counter, count }: Ids): void {
    const runs = this.runs(actor)
    for (let i = 0; i < runs.length; i += 2) {
      const first = Math.max(counter, runs[i] as number)
      const last = Math.min(counter + count - 1, runs[i + 1] as number)
      if (first <= last) this.#list[$.bury](actor, first, last - first + 1)
    }
  }

  missing(table: readonly number[]): Ids[] {
    const list = this.#list
    const left = table.flatMap((actor) => {
      const runs = this.runs(actor)
      if (runs.length === 0) return []
      return toIds(
        actor,
        subtractRuns(runs, knownIn(list[$.sequence], actor, runs[0] as number, runs.at(-1) as number)),
      )
    })
    list[$.early] = undefined
    for (const ids of left) deferDeletion(list, ids)
    return left
  }
}
