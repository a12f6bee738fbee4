/** A random history of documents, as plain JSON: it can be shrunk, printed, kept and replayed. */
import * as fc from 'fast-check'
import { clockSteps, replicaNumbers } from '../lattice/scenario.ts'

export type DocumentStep<Op> =
  /** A change with several operations. If `fails` is set, it throws after the last one. */
  | { readonly type: 'change'; readonly replica: number; readonly ops: readonly Op[]; readonly fails?: boolean }
  /** Delivers one of the changes made so far, possibly out of order or as a duplicate. */
  | { readonly type: 'deliver'; readonly replica: number; readonly change: number }
  /** Sends the missing changes to `replica`, or a snapshot if they are no longer in the log. */
  | { readonly type: 'sync'; readonly replica: number; readonly from: number }
  | { readonly type: 'snapshot'; readonly replica: number; readonly from: number }
  /** Restarts a replica from its snapshot with the same actor. */
  | { readonly type: 'reload'; readonly replica: number }
  | { readonly type: 'compact'; readonly replica: number }
  | { readonly type: 'undo' | 'redo'; readonly replica: number }
  | { readonly type: 'tick'; readonly replica: number; readonly millis: number }

/** A generated history of edits and deliveries among the replicas of a document. */
export interface DocumentScenario<Op> {
  /** The number of replicas that take part. */
  readonly replicas: number
  /** The actions to play, in order. */
  readonly steps: readonly DocumentStep<Op>[]
  /** Whether replicas may undo. There is no reference model for undo, so only convergence is checked. */
  readonly undoes?: boolean
  /** The random seed for the delivery orders and subsets in the final checks. */
  readonly order: number
}

/** Generates histories in which all replicas also undo and redo. */
export function undoScenarios<Op>(ops: fc.Arbitrary<Op>): fc.Arbitrary<DocumentScenario<Op>> {
  const type = fc.constantFrom('undo' as const, 'undo' as const, 'redo' as const)
  const undo: fc.Arbitrary<DocumentStep<Op>> = fc.record({ type, replica: replicaNumbers })
  return documentScenarios(ops, [{ weight: 14, arbitrary: undo }]).map((scenario) => ({ ...scenario, undoes: true }))
}

export function documentScenarios<Op>(
  ops: fc.Arbitrary<Op>,
  more: readonly fc.WeightedArbitrary<DocumentStep<Op>>[] = [],
): fc.Arbitrary<DocumentScenario<Op>> {
  const type = <T extends string>(name: T): fc.Arbitrary<T> => fc.constant(name)
  const replica = replicaNumbers
  const several = fc.array(ops, { minLength: 1, maxLength: 3, size: 'max' })
  const step: fc.Arbitrary<DocumentStep<Op>> = fc.oneof(
    { weight: 14, arbitrary: fc.record({ type: type('change'), replica, ops: several }) },
    { weight: 1, arbitrary: fc.record({ type: type('change'), replica, ops: several, fails: fc.constant(true) }) },
    { weight: 8, arbitrary: fc.record({ type: type('deliver'), replica, change: fc.nat(40) }) },
    { weight: 5, arbitrary: fc.record({ type: type('sync'), replica, from: replicaNumbers }) },
    { weight: 2, arbitrary: fc.record({ type: type('snapshot'), replica, from: replicaNumbers }) },
    { weight: 1, arbitrary: fc.record({ type: type('reload'), replica }) },
    { weight: 1, arbitrary: fc.record({ type: type('compact'), replica }) },
    { weight: 1, arbitrary: fc.record({ type: type('tick'), replica, millis: clockSteps }) },
    ...more,
  )
  return fc.record({
    replicas: fc.integer({ min: 3, max: 5 }),
    steps: fc.array(step, { minLength: 1, maxLength: 40, size: 'max' }),
    order: fc.nat(),
  })
}
