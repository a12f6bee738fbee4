/**
 * A name can have fields of several types, of which GET shows one, and a field cannot be removed again. So an operation
 * with a wrong type would hide data for good, or write what nobody sees.
 */
import { type Container, OrMap, Struct, Tree } from '@joinery/core'
import { childOf, isUnwritten, placeOf, tagOf } from '@joinery/core/internal'
import { refuse } from './context.ts'
import { contentOf } from './places.ts'
import { type ContentType, typeOf } from './types.ts'

/**
 * Refuses to begin such a second field, at the target or on the way to it.
 * @param makesRecords whether the operation is one for records, which no released program uses to change a type.
 */
export function requireShown(target: Container, type: ContentType, makesRecords = false): void {
  const { parent, step } = placeOf(target)
  if (parent === undefined) return
  requireShown(parent, typeOf(parent), makesRecords)
  if (parent instanceof Struct && placeOf(parent).parent instanceof Tree) requireFieldOfNode(`${step}`)
  const isNew = parent instanceof OrMap ? target instanceof Struct : parent instanceof Struct && isUnwritten(target)
  const shown = isNew ? childOf(parent, step) : undefined
  if (shown === undefined || shown === target) return
  // Released programs may give a field another type.
  const isChange = placeOf(parent).parent === undefined || tagOf(shown) < tagOf(target)
  if (isChange && !(target instanceof Struct) && !makesRecords && !holdsRecords(shown)) return
  refuse('OP_INVALID', `the field "${step}" has the type "${typeOf(shown)}", not "${type}"`)
}

/** Nodes do not count: a tree can be made without a schema. */
function holdsRecords(field: Container): boolean {
  if (field instanceof Tree) return false
  for (const found of contentOf(field)) if (found instanceof Struct) return true
  return field instanceof Struct
}

export function requireFieldOfNode(name: string): void {
  if (name === 'id' || name === 'children') refuse('OP_INVALID', `"${name}" is a name that every node has`)
}
