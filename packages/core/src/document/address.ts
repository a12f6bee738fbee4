/** The effects of an undo step, which name their containers by address. */

import { addressOf, follow } from '../kernel/addresses.ts'
import { type Container, collectionsOf, type Effect, type Inverse } from '../kernel/container.ts'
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

/** Applies `inverse` to the container at `address`, or to its restored copy. Does nothing if neither exists. */
export function revert(root: Container, { address, inverse }: AddressedEffect, schema: Spec | undefined): void {
  const container = follow(root, address, schema)
  const { site } = root[$.place]
  if (!container || collectionsOf(site)?.isLocked(container)) return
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
