/** An inferred type is only a guess, so a request that does not declare types may contradict it. */
import type { JsonValue } from '@joinery/core'
import { OperationError } from '@joinery/sync'
import { isContent } from '../rich-text/content.ts'
import { isStoredForm } from '../rich-text/stored.ts'
import type { WriteContext } from './context.ts'
import { recordIdOf } from './record-ids.ts'
import type { Shape } from './shape.ts'

const MISFITS = ['VALUE_INVALID', 'VALUE_UNREACHABLE', 'OP_INVALID']

export const isMisfit = (error: unknown): error is OperationError =>
  error instanceof OperationError && MISFITS.includes(error.code)

/**
 * Calls `write` to store an element with its inferred type. Returns false if the value does not fit but may be stored
 * as plain JSON. The caller must then remove the element, which may be partly written.
 */
export function tryInferred(value: JsonValue, shape: Shape, context: WriteContext, write: () => void): boolean {
  try {
    write()
    return true
  } catch (error) {
    if (!isMisfit(error) || !context.allowsPlain || shape.declaredType !== undefined || needsTypes(value)) throw error
    return false
  }
}

/** Whether a value contains a record id or rich text, which mean nothing in plain JSON. */
function needsTypes(value: JsonValue): boolean {
  if (typeof value !== 'object' || value === null) return false
  const members: JsonValue[] = Object.values(value)
  return recordIdOf(value) !== undefined || isContent(value) || isStoredForm(value) || members.some(needsTypes)
}
