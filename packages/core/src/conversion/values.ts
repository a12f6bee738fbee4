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

function stepTo(container: Container): Step {
  const { parent, step } = container[$.place]
  const name = parent?.[$.stepName]?.(step) ?? `${step}`
  return { name, tag: container[$.tag], isField: parent?.[$.tag] === tags.struct }
}

export function stepsTo(container: Container): Step[] {
  const { parent } = container[$.place]
  return parent ? [...stepsTo(parent), stepTo(container)] : []
}

export const addressOf = (container: Container): string => JSON.stringify(stepsTo(container))

const rootOf = (doc: Doc): Target => doc.find([]) as Target

const childAt = (at: Target | undefined, { name, tag }: Step): Target | undefined =>
  at?.[$.childAt] ? at[$.childAt](name, tag) : at?.[$.find](name, tag)

export const valueAt = (doc: Doc, steps: readonly Step[]): Target | undefined => steps.reduce(childAt, rootOf(doc))

/** Returns the visible containers that have no others inside, unless `other` has one alike at the same address. */
export function valuesUnlike(doc: Doc, other: Doc, areAlike: (a: Target, b: Target) => boolean): Target[] {
  const found: Target[] = []
  const visit = (children: readonly Target[], twin: Target | undefined): void => {
    for (const child of children) {
      const [inner, counterpart] = [childrenOf(child), childAt(twin, stepTo(child))]
      if (inner.length > 0) visit(inner, counterpart)
      else if (!counterpart || !areAlike(child, counterpart)) found.push(child)
    }
  }
  visit(childrenOf(rootOf(doc)), rootOf(other))
  return found
}

/** Returns the ids and keys of all visible records and map values, each before those inside it. */
export function namesIn(doc: Doc): string[] {
  const names: string[] = []
  const visit = (parent: Target): void => {
    for (const child of childrenOf(parent)) {
      if (parent[$.tag] !== tags.struct) names.push(stepTo(child).name)
      visit(child)
    }
  }
  visit(rootOf(doc))
  return names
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
