/** The effects of an undo step, which name their containers by address. */

import { addressOf, follow } from '../kernel/addresses.ts'
import type { Container, Effect, Inverse } from '../kernel/container.ts'
import { revertIn } from '../kernel/lists/sequence-undo.ts'
import * as $ from '../kernel/members.ts'
import type { Path } from '../kernel/patch.ts'
import type { Address } from '../kernel/shared-edits.ts'
import type { Spec } from '../kernel/spec.ts'

/** An undo record: a container's address, and the inverse of an edit to that container. */
export interface AddressedEffect {
  /** Locates the edited container in its document. */
  readonly address: Address
  /** Describes how to revert the edit. */
  readonly inverse: Inverse
}

export function addressed([container, inverse]: Effect): AddressedEffect {
  return { address: addressOf(container), inverse }
}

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

/** Updates the effect's inverse, so that undo restores the content including later remote edits. */
export function renewed(root: Container, { address, inverse }: AddressedEffect): AddressedEffect {
  return { address, inverse: judging(root, address)?.[$.renew]?.(inverse) ?? inverse }
}

/** Returns the addresses of the elements that `revert` keeps because others have edited them. */
export function sparedBy(root: Container, { address, inverse }: AddressedEffect, schema?: Spec): readonly Address[] {
  return (judging(root, address, schema)?.[$.spared]?.(inverse) ?? []).map((name) => [...address, name])
}

/** Applies `inverse` to the container at `address`, or to its restored copy. Does nothing if neither exists. */
export function revert(root: Container, { address, inverse }: AddressedEffect): void {
  const container = follow(root, address)
  const { site } = root[$.place]
  if (!container || site.nestedUndo?.isLocked(container)) return
  revertIn(container, site.anchoring?.rewrite(container, inverse) ?? inverse)
}

/** The part of a document that `counterpart` needs. */
interface Findable {
  /** Returns the container at a path, or undefined if there is none. */
  find(path: Path): Container | undefined
}

/**
 * Returns the corresponding container in another replica or version of the document, or undefined if there is none.
 * List elements are matched by id.
 */
export function counterpart(container: Container, document: Findable): Container | undefined {
  const root = document.find([])
  return root && follow(root, addressOf(container))
}
