/** Finds containers by a path of field names, map keys and list indices, as in patches and in the HTTP API. */
import { type Dot, dotActor, dotCounter } from '../causality/dot.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Path } from '../kernel/patch.ts'
import type { Spec } from '../kernel/spec.ts'
import { type TypeName, tags } from '../types/tags.ts'

/** A tree, whose nodes list those below them as `children`. */
interface TreeLike extends Container {
  [$.childBelow]?(node: Container, index: string | number | undefined): Container | undefined
}

/**
 * Where a name has fields of several types, it follows the one that `toJSON` shows.
 * @param schema the schema of the root.
 * @param type the type of the last container, for a name or key with several.
 */
export function findContainer(
  root: Container,
  path: Path,
  schema: Spec | undefined,
  type?: TypeName,
): Container | undefined {
  let at: Container | undefined = root
  let spec = schema
  for (let i = 0; i < path.length; i += 1) {
    const step = path[i] as string | number
    const above: TreeLike | undefined = at?.[$.place].parent
    if (at !== undefined && step === 'children' && above?.[$.childBelow] !== undefined) {
      i += 1
      at = above[$.childBelow](at, path[i])
      continue
    }
    if (type !== undefined && i === path.length - 1) return at?.[$.find]?.(step, tags[type])
    const inner: Spec | undefined = spec?.fields === undefined ? spec?.inner?.[0] : spec.fields[step]
    at = at && childOf(at, step, spec?.fields && inner?.tag)
    spec = inner?.tag === at?.[$.tag] ? inner : undefined
  }
  return at
}

/** @param tag the type that the schema has for the field. */
function childOf(parent: Container, step: string | number, tag: number | undefined): Container | undefined {
  const named = tag === undefined ? undefined : parent[$.find]?.(step, tag)
  return named === undefined || named.isBottom() ? parent[$.find]?.(step) : named
}

/** The dots of everything in a container that a removal could remove. */
export function tagsOf(root: Container): Dot[] {
  const { actors } = root[$.place].site
  const tags: Dot[] = []
  root[$.visitTags]((dot) => tags.push({ actor: actors.id(dotActor(dot)), counter: dotCounter(dot) }))
  return tags
}
