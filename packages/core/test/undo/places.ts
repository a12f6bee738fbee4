/** The ids in a value at any depth, and what they resolve to. */
import { type Container, OrMap, Rga, Struct, Tree } from '../../src/index.ts'
import { childOf, fieldsOf } from '../../src/internal.ts'

/** Field names, keys, ids of nodes and ids of list elements. */
export type IdPath = readonly string[]

function stepsIn(container: Container | undefined): readonly string[] {
  if (container instanceof Rga) return container.ids()
  if (container instanceof OrMap) return container.keys()
  if (container instanceof Tree) return Array.from(container, ({ id }) => id)
  return container instanceof Struct ? fieldsOf(container).map(([name]) => name) : []
}

const stepTo = (container: Container | undefined, step: string): string | number =>
  container instanceof Rga ? (container.indexOf(step) ?? -1) : step

/** The paths of all list elements. */
export function idPathsIn(container: Container | undefined): IdPath[] {
  return stepsIn(container).flatMap((step) => {
    const below = idPathsIn(container && childOf(container, stepTo(container, step)))
    return [...(container instanceof Rga ? [[step]] : []), ...below.map((path) => [step, ...path])]
  })
}

/** The same path with the indices that its ids resolve to. */
export function placeOf(container: Container | undefined, [first, ...rest]: IdPath): string {
  if (first === undefined) return ''
  const step = stepTo(container, first)
  return `/${step}${placeOf(container && childOf(container, step), rest)}`
}
