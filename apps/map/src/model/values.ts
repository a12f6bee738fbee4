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

type Parsed = { value: JsonValue } | { advice: string }

export function parseValue(text: string, type: ValueType): Parsed {
  if (type === 'Text') return { value: text }
  try {
    const value = JSON.parse(text) as JsonValue
    if (type !== 'JSON' && typeOf(value) !== type) return { advice: ADVICE[type] }
    const rounded = text.match(/"(?:[^"\\]|\\.)*"|\d[\d.e+-]*/gi)?.find(isRounded)
    return rounded ? { advice: `${rounded} would be rounded. Store it as text.` } : { value }
  } catch {
    // The advice replaces the parser's message.
    return { advice: ADVICE[type] }
  }
}

/** Parses the text that replaces a value. Null has no type to keep, so it accepts plain text as well as JSON. */
export function parseReplacement(text: string, old: JsonValue): Parsed {
  const parsed = parseValue(text, typeOf(old))
  return old === null && 'advice' in parsed ? { value: text } : parsed
}

function isRounded(token: string): boolean {
  const digits = (text: string) => text.replace(/e.*|\./gi, '').replace(/^0+|0+$/g, '')
  return Number(token) > Number.MAX_SAFE_INTEGER && digits(token) !== digits(String(Number(token)))
}
