/**
 * Rejects operations that use the wrong type for a record field. Fields of different types can share a name, but GET
 * shows only one and none can be removed. Such an operation would hide data permanently or write invisible data.
 * Only strict operations and those on records are checked: others may follow a schema that has changed the type.
 */
import { type Container, OrMap, Struct, Tree } from '@joinery/core'
import { childOf, isUnwritten, placeOf, tagOf } from '@joinery/core/internal'
import { mayBeRichText } from '../rich-text/stored.ts'
import { refuse } from './context.ts'
import { contentOf } from './places.ts'
import { type ContentType, typeOf } from './types.ts'

/**
 * Throws `OP_INVALID` if the target or an ancestor would duplicate an existing field with a different type.
 * @param makesRecords whether the operation creates records. If so, a type change is always rejected.
 */
export function requireShown(target: Container, type: ContentType, makesRecords = false): void {
  const { parent, step } = placeOf(target)
  if (parent === undefined) return
  requireShown(parent, typeOf(parent), makesRecords)
  if (parent instanceof Struct && placeOf(parent).parent instanceof Tree) requireFieldOfNode(`${step}`)
  const isNew = parent instanceof OrMap ? target instanceof Struct : parent instanceof Struct && isUnwritten(target)
  const shown = isNew ? childOf(parent, step) : undefined
  if (shown === undefined || shown === target) return
  // Allow type changes that involve no records, because existing clients rely on them.
  const isChange = placeOf(parent).parent === undefined || tagOf(shown) < tagOf(target)
  if (isChange && !(target instanceof Struct) && !makesRecords && !holdsRecords(shown)) return
  refuseType(shown, step, type)
}

export function refuseType(shown: Container, step: unknown, type: ContentType): never {
  const found = mayBeRichText(shown) ? '"richtext" or "record"' : `"${typeOf(shown)}"`
  refuse('OP_INVALID', `the field "${step}" has the type ${found}, not "${type}"`)
}

/** Whether a field is or contains a record. Tree nodes do not count, as trees can be used without a schema. */
function holdsRecords(field: Container): boolean {
  if (field instanceof Tree) return false
  for (const found of contentOf(field)) if (found instanceof Struct) return true
  return field instanceof Struct
}

export function requireFieldOfNode(name: string): void {
  if (name === 'id' || name === 'children') refuse('OP_INVALID', `the field name "${name}" is reserved in tree nodes`)
}
