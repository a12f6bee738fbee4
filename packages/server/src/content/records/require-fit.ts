/** Refuses values that a container cannot hold, and says what to send instead. */
import type { Container, JsonValue } from '@joinery/core'
import { misfit, type WriteContext } from './context.ts'
import type { Shape } from './shape.ts'
import { type ContentType, shows, valuesOf } from './types.ts'

/** Describes the values that fit. Rich text without formatting cannot be told from a record with a field `text`. */
export function expectedValues(type: ContentType, shape: Shape): string {
  const mayBeRich = type === 'record' && shape.isRichTextFor({ markdown: '' })
  return mayBeRich ? 'an object (for rich text, {"markdown":"..."})' : valuesOf(type)
}

/**
 * Throws `VALUE_INVALID` if the value would be stored as plain JSON among typed elements.
 * @param shape the shape of the collection's elements.
 */
export function requireFit(collection: Container, value: JsonValue, shape: Shape, { mixed }: WriteContext): void {
  const type = collection !== mixed && shape.isTyped && shape.elementType
  if (!type || shows(type, value)) return
  const expected = type === 'mvreg' ? 'an array of one value (type "mvreg")' : expectedValues(type, shape)
  misfit(collection, `${expected}${type === 'orset' ? ' without duplicates' : ''} as each element`)
}
