/** Reapplies edits to flags, registers, counters and sets. */
import type { JsonValue } from '../codec/json.ts'
import * as $ from './members.ts'
import type { Register } from './registers/register.ts'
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

export const repeatMultiValue: Repeater = (was, is, to, { ids }) => {
  const values = ids.renamed(is.toJSON()) as JsonValue[]
  const old = textsOf(ids.renamed(was?.toJSON() ?? []) as JsonValue[])
  const value = values.find((each) => !old.has(JSON.stringify(each))) ?? values[0]
  if (value === undefined) return to.observedReset()
  // An edit writes one value. The others are from concurrent edits, which the same actor may have repeated.
  const others = textsOf(values.filter((each) => each !== value))
  const kept = (to as unknown as Register).state.live().filter((write) => others.has(JSON.stringify(write.value)))
  const { site } = to[$.place]
  const { observes } = site
  if (kept.length > 0) site.observes = (dot) => !kept.some((write) => write.dot === dot) && (observes?.(dot) ?? true)
  try {
    to.set(value)
  } finally {
    site.observes = observes
  }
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
