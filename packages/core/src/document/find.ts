/** Finds containers by a path of field names, map keys and list indices, as in patches and in the HTTP API. */

import { type Dot, dotActor, dotCounter } from '../causality/dot.ts'
import type { Container } from '../kernel/container.ts'
import { sourceOf } from '../kernel/derived.ts'
import * as $ from '../kernel/members.ts'
import type { Path } from '../kernel/patch.ts'
import type { Spec } from '../kernel/spec.ts'
import { usesCollections } from '../platform/uses.ts'

/** A tree, in which the path step `children` leads to a node's child nodes. */
interface TreeLike extends Container {
  [$.childBelow]?(node: Container, index: string | number | undefined): Container | undefined
}

/**
 * Returns the container at a path. If several fields share a name, follows the one that `toJSON` shows.
 * @param schema the schema of the root.
 * @param tag chooses among containers of different types that share the last name or key in the path.
 */
export function findContainer(
  root: Container,
  path: Path,
  schema: Spec | undefined,
  tag?: number,
): Container | undefined {
  let at: Container | undefined = root
  let spec = schema
  for (let i = 0; i < path.length; i += 1) {
    const step = path[i] as string | number
    const above: TreeLike | undefined = at?.[$.place].parent
    if (usesCollections && at && step === 'children' && above?.[$.childBelow]) {
      i += 1
      at = above[$.childBelow](at, path[i])
      continue
    }
    if (tag !== undefined && i === path.length - 1) return at?.[$.find]?.(step, tag)
    const inner: Spec | undefined = spec?.fields ? spec.fields[step] : spec?.inner?.[0]
    at = at && childOf(at, step, spec?.fields && inner?.tag)
    spec = inner?.tag === at?.[$.tag] ? inner : undefined
  }
  return at
}

/** Returns a function that finds the containers behind the root handles of a document, without creating any. */
export function fieldsOfRoot(root: object): (name: string) => Container | undefined {
  const [struct, schema] = (root as { readonly [$.parts]: readonly [Container, Spec] })[$.parts]
  return (name) => findContainer(struct, [name], schema)
}

/** Returns the child at `step`, preferring a non-empty child of type `tag`, which the schema declares. */
function childOf(parent: Container, step: string | number, tag: number | undefined): Container | undefined {
  const named = tag === undefined ? undefined : parent[$.find]?.(step, tag)
  return !named || named.isBottom() ? parent[$.find]?.(step) : named
}

/** Returns the dots of all removable items in a container. */
export function tagsOf(root: Container): Dot[] {
  const { actors } = root[$.place].site
  const tags: Dot[] = []
  root[$.visitTags]((tag) => {
    const dot = sourceOf(root[$.place].site, tag)
    tags.push({ actor: actors.id(dotActor(dot)), counter: dotCounter(dot) })
  })
  return tags
}
