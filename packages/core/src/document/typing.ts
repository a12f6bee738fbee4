/** Tells typing from other actions by the effects of a change, for undo. */
import type { JsonValue } from '../codec/json.ts'
import * as tags from '../types/tag-numbers.ts'
import type { AddressedEffect } from './address.ts'

/**
 * The one text that a change types in, or the register that holds one; undefined for all other changes. The change may also write registers, such as
 * the time of the last edit, and make the key of the text present.
 */
export function typedIn(effects: readonly AddressedEffect[]): string | undefined {
  let place: string | undefined
  for (const { address, inverse } of effects) {
    const [does, now, before] = inverse
    if (address.at(-1) === tags.text || (does === 'write' && isTyped(now, (before as readonly JsonValue[])[0]))) {
      const found = address.join()
      if (place !== undefined && place !== found) return undefined
      place = found
    } else if (!['write', 'disappear', 'order'].includes(does)) return undefined
  }
  return place
}

/** Whether two values are texts that differ by one typed or deleted character. */
function isTyped(now: JsonValue | undefined, before: JsonValue | undefined): boolean {
  const [a, b] = [now, before ?? '']
  if (typeof a !== 'string' || typeof b !== 'string') return false
  const [long, short] = a.length > b.length ? [a, b] : [b, a]
  let same = 0
  while (same < short.length && short[same] === long[same]) same += 1
  const more = long.length - short.length
  return (more === 1 || more === 2) && long.endsWith(short.slice(same))
}
