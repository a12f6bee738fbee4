/** The rules of undo for content inside lists, maps and trees. */
import { follow } from '../kernel/addresses.ts'
import type { Container, Inverse, StepEffect } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Address } from '../kernel/shared-edits.ts'
import type { Spec } from '../kernel/spec.ts'
import { withWholeCreations } from './creation-undo.ts'
import { unlockHidden } from './hidden-undo.ts'

/** Optional container methods that update or inspect an inverse without applying it. */
interface Judging {
  /** Returns the inverse, updated with later remote edits to the content that it restores. */
  [$.renew]?(inverse: Inverse): Inverse
  /** Returns the names of the children that undo must keep because other users have edited them. */
  [$.spared]?(inverse: Inverse): readonly string[]
}

function judging(root: Container, address: Address, schema?: Spec): Judging | undefined {
  return follow(root, address, schema) as (Container & Judging) | undefined
}

const isWithin = (address: Address, outer: Address): boolean => outer.every((step, i) => address[i] === step)

/** @internal */
export function beginUndo(root: Container, step: readonly StepEffect[], schema: Spec | undefined): StepEffect[] {
  const effects = withWholeCreations(root, step)
  unlockHidden(root, effects)
  // If an element is kept because others have edited it, do not revert anything inside it.
  const spared = effects.flatMap(({ address, inverse }) =>
    (judging(root, address, schema)?.[$.spared]?.(inverse) ?? []).map((name) => [...address, name]),
  )
  return effects.filter(({ address }) => !spared.some((outer) => isWithin(address, outer)))
}

/** @internal */
export function renewSteps(root: Container, steps: readonly { readonly effects: StepEffect[] }[]): void {
  for (const { effects } of steps) {
    for (const [i, { address, inverse }] of effects.entries())
      effects[i] = { address, inverse: judging(root, address)?.[$.renew]?.(inverse) ?? inverse }
  }
}
