/** Writes a map's value again if its purge had not seen this device's edit or undo. */

import type { Container, Inverse } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { copyOf, pasteExpired } from '../kernel/copying.ts'
import * as $ from '../kernel/members.ts'
import { existenceOf, generation, isAtRisk, isMissed, isPresent, missedEdits } from '../revocable/existence.ts'
import type { Generation } from '../revocable/generation.ts'
import type { Slot, Slots } from '../types/slots.ts'

interface PurgedMap extends Container {
  readonly slots: Slots
  [generation](key: string, tag: number): Generation
}

/** Saves a value that is about to be purged. Run the result after the merge. */
export function rescueOf(map: PurgedMap, slot: Slot | undefined): Apply[] {
  const { site } = map[$.place]
  if (!slot?.child || !isAtRisk(slot, map[generation](slot.key, slot.tag).purged)) return []
  const { key, tag, child } = slot
  const { created } = existenceOf(slot)
  const path = child.path()
  const copy = site.repairs.rescuing(() => copyOf(child))
  // A named version lets two replicas that both do this cancel their doubled counters.
  const restoration: Inverse = ['restore', key, ...copy, { by: `rescued ${created}`, time: slot.state.time }]
  const plan = (): void => {
    if (!isMissed(slot) && !isPresent(slot)) return
    const edits = isMissed(slot) ? missedEdits(slot, path) : []
    site.repairs.rescues.push(() => {
      const now = map.slots.get(key, tag)
      if (!map[$.shows]()) return []
      if (isPresent(now)) pasteExpired(now?.child as Container, copy[1])
      else if (created <= map[generation](key, tag).erased) return edits
      else if (isMissed(now)) map[$.revert]?.(restoration)
      return []
    })
  }
  return [plan]
}
