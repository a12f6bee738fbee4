/** A random history of stand-alone replicas, as plain JSON: it can be shrunk, printed, kept and replayed. */
import * as fc from 'fast-check'

export type LatticeStep<Op> =
  | { readonly type: 'mutate'; readonly replica: number; readonly op: Op }
  /** Calls `takeDelta`. The delta can be delivered at any later step. */
  | { readonly type: 'take'; readonly replica: number }
  /** Delivers one of the deltas taken so far, possibly out of order or as a duplicate. */
  | { readonly type: 'deliver'; readonly replica: number; readonly delta: number }
  /** Joins the whole state of replica `from` into `replica`. */
  | { readonly type: 'exchange'; readonly replica: number; readonly from: number }
  /** Restarts a replica from its encoded state with the same actor. */
  | { readonly type: 'resume'; readonly replica: number }
  /** Advances a replica's wall clock. */
  | { readonly type: 'tick'; readonly replica: number; readonly millis: number }

/** A generated history of edits and merges among the replicas of a standalone type. */
export interface LatticeScenario<Op> {
  /** The number of replicas that take part. */
  readonly replicas: number
  /** The actions to play, in order. */
  readonly steps: readonly LatticeStep<Op>[]
  /** The random seed for the order and duplicates of the final delivery. */
  readonly order: number
}

/** Replica indices for steps, taken modulo the scenario's replica count. */
export const replicaNumbers: fc.Arbitrary<number> = fc.nat(4)

/** Clock advances in milliseconds. Most are small; the largest exceeds the drift limit. */
export const clockSteps: fc.Arbitrary<number> = fc.constantFrom(1, 1, 2, 500, 200_000)

export function latticeScenarios<Op>(ops: fc.Arbitrary<Op>): fc.Arbitrary<LatticeScenario<Op>> {
  const type = <T extends string>(name: T): fc.Arbitrary<T> => fc.constant(name)
  const replica = replicaNumbers
  const step: fc.Arbitrary<LatticeStep<Op>> = fc.oneof(
    { weight: 16, arbitrary: fc.record({ type: type('mutate'), replica, op: ops }) },
    { weight: 6, arbitrary: fc.record({ type: type('take'), replica }) },
    { weight: 8, arbitrary: fc.record({ type: type('deliver'), replica, delta: fc.nat(40) }) },
    { weight: 2, arbitrary: fc.record({ type: type('exchange'), replica, from: replicaNumbers }) },
    { weight: 1, arbitrary: fc.record({ type: type('resume'), replica }) },
    { weight: 1, arbitrary: fc.record({ type: type('tick'), replica, millis: clockSteps }) },
  )
  return fc.record({
    replicas: fc.integer({ min: 3, max: 5 }),
    steps: fc.array(step, { minLength: 1, maxLength: 40, size: 'max' }),
    order: fc.nat(),
  })
}
