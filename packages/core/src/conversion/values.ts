/** Lists the values of a document under addresses that do not depend on the copy or on the order of its records. */
import type { Struct } from '../containers/struct.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Target } from '../kernel/repetition.ts'
import * as tags from '../kernel/tags.ts'
import { nodesOf } from '../reseed/match.ts'
import type { Tree } from '../types/tree.ts'
import type { Doc } from './trial.ts'

export interface Step {
  /** A field's name, a key, or the id of a record. */
  readonly name: string
  readonly tag: number
  readonly isField: boolean
}

export function stepsTo(container: Container): Step[] {
  const { parent, step } = container[$.place]
  if (!parent) return []
  const name = parent[$.stepName]?.(step) ?? `${step}`
  return [...stepsTo(parent), { name, tag: container[$.tag], isField: parent[$.tag] === tags.struct }]
}

export const addressOf = (container: Container): string => JSON.stringify(stepsTo(container))

export const valueAt = (doc: Doc, steps: readonly Step[]): Target | undefined =>
  steps.reduce<Target | undefined>(
    (at, { name, tag }) => (at?.[$.childAt] ? at[$.childAt](name, tag) : at?.[$.find](name, tag)),
    doc.find([]) as Target,
  )

/** Returns the visible containers that have no others inside. */
export const valuesOf = (doc: Doc): Target[] => childrenOf(doc.find([]) as Target).flatMap(valuesIn)

function valuesIn(container: Target): Target[] {
  const children = childrenOf(container)
  return children.length > 0 ? children.flatMap(valuesIn) : [container]
}

export const hasChildren = (container: Target | undefined): boolean => !!container && childrenOf(container).length > 0

function childrenOf(parent: Target): Target[] {
  const tag = parent[$.tag]
  if (tag === tags.struct) return (parent as unknown as Struct)[$.parts]().map(({ container }) => container as Target)
  if (tag === tags.ormap) return parent.keys().flatMap((key) => parent[$.find](key) ?? [])
  if (tag === tags.rga) return parent.ids().flatMap((_, index) => parent[$.find](index) ?? [])
  if (tag !== tags.tree) return []
  return nodesOf(parent as unknown as Tree).flatMap(({ id }) => parent[$.childAt](id, tags.struct) ?? [])
}
