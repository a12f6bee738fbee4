/** Addresses of containers, which can be stored, and which also find the copy that replaces a deleted container. */
import type { Container, Effect, Inverse } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Path } from '../kernel/patch.ts'
import { addressOf } from '../kernel/shared-edit-marks.ts'
import type { Address } from '../kernel/shared-edits.ts'
import type { Spec } from '../kernel/spec.ts'
import * as tags from '../types/tag-numbers.ts'

/** How to undo an effect on the container at an address. */
export interface AddressedEffect {
  readonly address: Address
  readonly inverse: Inverse
}

export function addressed([container, inverse]: Effect): AddressedEffect {
  return { address: addressOf(container), inverse }
}

/** What some containers can do with an inverse besides applying it. */
interface Judging {
  /** The same inverse, with the edits that others have made since to what it restores. */
  [$.renew]?(inverse: Inverse): Inverse
  /** Names of what the inverse would delete, but keeps because others have edited it. */
  [$.spared]?(inverse: Inverse): readonly string[]
}

function judging(root: Container, address: Address, schema?: Spec): Judging | undefined {
  return follow(root, address, schema) as (Container & Judging) | undefined
}

/** @param schema makes the handles on the way, for types that are built of others and take part in undo, as graphs do. */
function follow(root: Container, address: Address, schema?: Spec): Container | undefined {
  let container: Container | undefined = root
  let spec = schema
  for (let i = 0; i < address.length && container !== undefined; i += 2) {
    const [step, tag] = [`${address[i]}`, Number(address[i + 1])]
    container = container[$.childAt] === undefined ? container[$.find]?.(step, tag) : container[$.childAt](step, tag)
    spec = spec?.fields === undefined ? spec?.inner?.[0] : spec.fields[step]
    if (container !== undefined && spec?.tag === tag) spec.handle(container)
  }
  return container
}

/** The same effect, with the edits that others have made since to what its inverse restores. */
export function renewed(root: Container, { address, inverse }: AddressedEffect): AddressedEffect {
  return { address, inverse: judging(root, address)?.[$.renew]?.(inverse) ?? inverse }
}

/** The addresses of what `revert` keeps because others have edited it. */
export function sparedBy(root: Container, { address, inverse }: AddressedEffect, schema?: Spec): readonly Address[] {
  return (judging(root, address, schema)?.[$.spared]?.(inverse) ?? []).map((name) => [...address, name])
}

/** Undoes an effect on the container at its address, or on the copy that replaces it, if there is one. */
export function revert(root: Container, { address, inverse }: AddressedEffect): void {
  const container = follow(root, address)
  if (container === undefined || isInDeletedNode(container)) return
  container[$.revert]?.(root[$.place].site.anchoring?.rewrite(container, inverse) ?? inverse)
}

/** Deleted nodes of trees keep their content, and a write in it would bring them back. */
function isInDeletedNode(container: Container): boolean {
  const { parent } = container[$.place]
  if (parent === undefined) return false
  return (parent[$.tag] === tags.tree && !parent[$.showsChild](container)) || isInDeletedNode(parent)
}

/** The part of a document that `counterpart` needs. */
interface Findable {
  find(path: Path): Container | undefined
}

/**
 * The same container in another replica of its document, or in the document at another version. List elements are found by their ids. Undefined
 * where it does not exist.
 */
export function counterpart(container: Container, document: Findable): Container | undefined {
  const root = document.find([])
  return root && follow(root, addressOf(container))
}
