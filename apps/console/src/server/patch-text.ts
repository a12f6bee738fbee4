/** A change of a document in a few words. */

import type { JsonValue, Patch } from '@joinery/core'
import { isObject, truncate } from '@joinery/core/internal'

/** Longer values are cut off. */
const UNITS_MAX = 200

/** The generated key of a format or container in rich text, such as `k.o6k5r72y4v`. */
const RICH_KEY = /^[\da-z]+\.[\da-z]{8,}/

/** Describes each patch, except that all changes to the formatting of a rich text share one line. */
export function patchLines(patches: readonly Patch[]): string[] {
  const formatted = new Set(patches.filter(isFormatting).map(({ path }) => path.slice(0, -2).join('.')))
  const others = patches.filter((patch) => !isFormatting(patch))
  return [...others.map(patchText), ...Array.from(formatted, (place) => `${place}: formatting changed`)]
}

function isFormatting({ path }: Patch): boolean {
  const [part, key] = path.slice(-2)
  return path.length > 2 && (part === 'formats' || part === 'containers') && RICH_KEY.test(`${key}`)
}

function patchText(patch: Patch): string {
  const place = patch.path.length === 0 ? 'value' : patch.path.join('.')
  switch (patch.type) {
    case 'set':
      return `${place} = ${short(patch.value)}`
    case 'unset':
      return `${place} removed`
    case 'add':
      return `${place}: added ${short(patch.elem)}`
    case 'remove':
      return `${place}: removed ${short(patch.elem)}`
    case 'insert':
      return `${place}: inserted ${short(patch.value)}`
    case 'delete':
      return `${place}: deleted ${patch.count} at ${patch.index}`
  }
}

function short(value: unknown): string {
  const text = JSON.stringify(value, withoutFormatting)
  return text.length > UNITS_MAX ? `${truncate(text, UNITS_MAX)}…` : text
}

/** A replacer for `JSON.stringify` that reduces a stored rich text to its characters. */
function withoutFormatting(_: string, value: JsonValue): JsonValue {
  if (!isObject(value) || !isObject(value.formats) || typeof value.text !== 'string') return value
  return Object.keys(value.formats).some((key) => RICH_KEY.test(key)) ? value.text : value
}
