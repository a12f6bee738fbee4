/** Detects typing from the effects of a change, so that undo can group keystrokes. */

import { difference } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import { usesRegisters } from '../platform/uses.ts'
import * as tags from '../types/tag-numbers.ts'
import type { AddressedEffect } from './address.ts'

/**
 * Returns the address of the one text field or string register being typed in, or undefined for other changes. The
 * change may also write other registers, such as a last-edited time, and create the text's map key.
 */
export function typedIn(effects: readonly AddressedEffect[]): string | undefined {
  let place: string | undefined
  for (const { address, inverse } of effects) {
    const [does, now, before] = inverse
    if (
      address.at(-1) === tags.text ||
      (usesRegisters && does === 'write' && isTyped(now, (before as readonly JsonValue[])[0]))
    ) {
      const found = address.join()
      if (place !== undefined && place !== found) return undefined
      place = found
    } else if (!['write', 'disappear', 'order'].includes(does)) return undefined
  }
  return place
}

/** Whether two values are strings that differ by one inserted or deleted character. */
function isTyped(now: JsonValue | undefined, before: JsonValue | undefined): boolean {
  const a = now
  const b = before ?? ''
  if (typeof a !== 'string' || typeof b !== 'string') return false
  const more = Math.abs(a.length - b.length)
  if (more !== 1 && more !== 2) return false
  const { start, end } = difference(a, b, Object.is)
  return start + end === Math.min(a.length, b.length)
}
