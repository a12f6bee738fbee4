/** Reapplies edits to flags, registers, counters and sets. */
import type { JsonValue } from '../codec/json.ts'
import * as $ from './members.ts'
import type { Repeater } from './repetition.ts'
import * as tags from './tags.ts'

export const repeatFlag: Repeater = (_was, is, to) => (is.toJSON() ? to.enable() : to.disable())

export const repeatLww: Repeater = (was, is, to, { merging, writes, ids }) => {
  const stamp = merging?.stamp(was, is, to) ?? writes?.stamp(is)
  if (stamp === false) return
  if (is.value !== undefined) to.set(ids.renamed(is.toJSON()), stamp)
  else if (to[$.place].removable) to.observedReset()
  else if (to.value !== undefined) to.set(null)
}

export const repeatMultiValue: Repeater = (_was, is, to, { ids }) => {
  // A single edit leaves at most one value in the register.
  const [value] = ids.renamed(is.toJSON()) as JsonValue[]
  if (value === undefined) to.observedReset()
  else to.set(value)
}

export const repeatCount: Repeater = (was, is, to) => {
  const [before, now] = [Number(was?.toJSON() ?? 0), Number(is.toJSON())]
  if (now > before) to.increment(now - before)
  else if (now < before && to[$.tag] !== tags.gcounter) to.decrement(before - now)
  else if (now < before) {
    // A grow-only counter decreases only if its map key was removed and recreated.
    to[$.reset]()
    if (now > 0) to.increment(now)
  }
}

export const repeatMembers: Repeater = (was, is, to, { writes, ids }) => {
  const before = ids.renamed(was?.toJSON() ?? []) as JsonValue[]
  const now = ids.renamed(is.toJSON()) as JsonValue[]
  const [old, all] = [textsOf(before), textsOf(now)]
  for (const elem of before) if (!all.has(JSON.stringify(elem)) && to.has(elem)) to.remove(elem)
  for (const elem of now) if (!old.has(JSON.stringify(elem)) && !to.has(elem)) to.add(elem)
  for (const elem of writes?.added(is) ?? []) to.add(ids.renamed(elem))
}

const textsOf = (elems: readonly JsonValue[]): Set<string> => new Set(elems.map((elem) => JSON.stringify(elem)))
