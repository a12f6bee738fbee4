/** Converts between property values and the text of their fields. A value never changes its type by accident. */
import type { JsonValue } from '@joinery/core'

export const VALUE_TYPES = ['Text', 'Number', 'Boolean', 'JSON'] as const
export type ValueType = (typeof VALUE_TYPES)[number]

const ADVICE = {
  Number: 'Enter a number, such as 12.5.',
  Boolean: 'Enter true or false.',
  JSON: 'Enter JSON, with text in double quotes.',
}

export function typeOf(value: JsonValue): ValueType {
  if (typeof value === 'string') return 'Text'
  if (typeof value === 'number') return 'Number'
  return typeof value === 'boolean' ? 'Boolean' : 'JSON'
}

export const formatValue = (value: JsonValue): string => (typeof value === 'string' ? value : JSON.stringify(value))

export function parseValue(text: string, type: ValueType): { value: JsonValue } | { advice: string } {
  if (type === 'Text') return { value: text }
  if (/^\s*-?\d+\s*$/.test(text) && !Number.isSafeInteger(Number(text)))
    return { advice: 'This number would be rounded. Store it as text.' }
  try {
    const value = JSON.parse(text) as JsonValue
    return type === 'JSON' || typeOf(value) === type ? { value } : { advice: ADVICE[type] }
  } catch {
    // The advice replaces the parser's message.
    return { advice: ADVICE[type] }
  }
}
