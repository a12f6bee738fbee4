/**
 * Undoing the creation of a map's record removes its key and leaves its fields, because a concurrent edit would
 * otherwise bring back an emptied record. If the step has only written one field in passing, such as a vote, that write
 * is reverted.
 */

import { follow } from '../kernel/addresses.ts'
import { type Container, noteInverse, type StepEffect } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Address } from '../kernel/shared-edits.ts'
import * as tags from '../kernel/tags.ts'
import { isEditedByOthers } from '../map/last-editor.ts'
import type { Slots } from '../types/slots.ts'
import { yieldValues } from './rival-creations.ts'

/** A value that a step has created, and the later effects inside it. */
interface Creation {
  readonly address: Address
  readonly effects: StepEffect[]
  /** Whether it was created from values, and not as a side effect of an edit. */
  isMade?: true
}

/** Call after a new value of a map has been filled. */
export function noteMade(value: Container): void {
  const { parent, step } = value[$.place]
  if (value[$.tag] === tags.struct) noteInverse(parent as Container, 'made', step)
}

export function withWholeCreations(root: Container, effects: readonly StepEffect[]): readonly StepEffect[] {
  if (root[$.place].site.joint?.isRedoing) return effects
  const creations = new Map<string, Creation>()
  for (const effect of effects) {
    const { address, inverse } = effect
    for (let end = 2; end <= address.length && creations.size > 0; end += 2)
      creations.get(JSON.stringify(address.slice(0, end)))?.effects.push(effect)
    const [does, key, tag, hasReturned] = inverse
    const made = does === 'made' && creations.get(JSON.stringify([...address, key, tags.struct]))
    if (made) made.isMade = true
    if (does !== 'disappear' || hasReturned) continue
    const created = [...address, key, tag] as Address
    creations.set(JSON.stringify(created), { address: created, effects: [] })
  }
  const whole = [...creations.values()].filter((each) => isOwnRecord(root, each))
  for (const { address } of whole) yieldValues(follow(root, address) as Container)
  const skipped = new Set(whole.flatMap((each) => each.effects))
  return effects.filter((effect) => !skipped.has(effect) && effect.inverse[0] !== 'made')
}

function isOwnRecord(root: Container, { address, effects, isMade }: Creation): boolean {
  if (!isMade && new Set(effects.flatMap((effect) => effect.address[address.length] ?? [])).size < 2) return false
  const record = follow(root, address)
  if (record === undefined) return false
  const { parent, step } = record[$.place]
  return !isEditedByOthers(
    record,
    (parent as unknown as { readonly slots: Slots }).slots.get(step as string, record[$.tag]),
  )
}
