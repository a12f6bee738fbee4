/** A change of a document in a few words. */

import type { Patch } from '@joinery/core'
import { truncate } from '@joinery/core/internal'

/** Longer values are cut off. */
const UNITS_MAX = 200

export function patchText(patch: Patch): string {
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
  const text = JSON.stringify(value)
  return text.length > UNITS_MAX ? `${truncate(text, UNITS_MAX)}…` : text
}
