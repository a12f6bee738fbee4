/**
 * Undoing the creation of a map's record removes its key and leaves its fields, because a concurrent edit would
 * otherwise bring back an emptied record. If the step wrote only one field, such as a vote, that write is reverted.
 */

import { follow } from '../kernel/addresses.ts'
import type { Container, StepEffect } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Address } from '../kernel/shared-edits.ts'
import { isEditedByOthers } from '../map/last-editor.ts'
import type { Slots } from '../types/slots.ts'

/** A value that a step has created, and the later effects inside it. */
interface Creation {
  readonly address: Address
  readonly effects: StepEffect[]
}

export function withWholeCreations(root: Container, effects: readonly StepEffect[]): readonly StepEffect[] {
  if (root[$.place].site.joint?.isRedoing) return effects
  const creations = new Map<string, Creation>()
  for (const effect of effects) {
    const { address, inverse } = effect
    for (let end = 2; end <= address.length && creations.size > 0; end += 2)
      creations.get(JSON.stringify(address.slice(0, end)))?.effects.push(effect)
    const [does, key, tag, hasReturned] = inverse
    if (does !== 'disappear' || hasReturned) continue
    const created = [...address, key, tag] as Address
    creations.set(JSON.stringify(created), { address: created, effects: [] })
  }
  const skipped = new Set([...creations.values()].flatMap((each) => (isOwnRecord(root, each) ? each.effects : [])))
  return effects.filter((effect) => !skipped.has(effect))
}

function isOwnRecord(root: Container, { address, effects }: Creation): boolean {
  if (new Set(effects.flatMap((effect) => effect.address[address.length] ?? [])).size < 2) return false
  const record = follow(root, address)
  if (record === undefined) return false
  const { parent, step } = record[$.place]
  return !isEditedByOthers(
    record,
    (parent as unknown as { readonly slots: Slots }).slots.get(step as string, record[$.tag]),
  )
}
