/** Reapplies edits to a map. */
import type { JsonValue } from '../codec/json.ts'
import * as $ from '../kernel/members.ts'
import { type Repetition, specFrom, type Target } from '../kernel/repetition.ts'
import * as tags from '../kernel/tags.ts'

type Maps = readonly [was: Target | undefined, is: Target, to: Target]

export function repeatKeys(was: Target | undefined, is: Target, to: Target, edit: Repetition): void {
  const maps: Maps = [was, is, to]
  const keys = new Set(is.keys())
  for (const key of was?.keys() ?? []) if (!keys.has(key)) remove(edit, maps, key)
  for (const key of keys) if (was === undefined || edit.steps?.has(key) !== false) repeatKey(edit, maps, key)
}

function remove(edit: Repetition, [was, , to]: Maps, key: string): void {
  const name = edit.ids.renamed(key)
  if (!edit.merging?.isEdited(was?.[$.find](key), to[$.find](name))) to.remove(name)
}

function repeatKey(edit: Repetition, maps: Maps, key: string): void {
  const [was, is, to] = maps
  const value = is[$.find](key) as Target
  const tag = value[$.tag]
  const name = edit.ids.renamed(key)
  const [former, present] = [was?.[$.find](key, tag), to[$.find](name)]
  // A key may hold values of several types. The most recently written one is visible.
  const hasShown = former !== undefined && was?.[$.find](key)?.[$.tag] === tag
  if (hasShown && !edit.isEdited(former, value)) return
  if (edit.skipsKey?.(is, key)) {
    edit.skip()
    return
  }
  const isReplaced = present && was?.[$.find](key, present[$.tag]) && !is[$.find](key, present[$.tag])
  if (isReplaced) remove(edit, maps, key)
  if (tag === tags.lww) {
    const stamp = edit.merging?.stamp(former, value, present) ?? edit.writes?.stamp(value)
    if (stamp !== false) to.setLww(name, anchored(edit, maps, key, edit.ids.renamed(value.toJSON())), stamp)
  } else if (hasShown ? tag === tags.struct && present === undefined : edit.reverts(value, present)) edit.skip()
  else {
    const made = to.open(name, specFrom(is, tag))
    // Ensures that the key exists even if the value is empty.
    if (!hasShown) made[$.touch]()
    edit.repeat(former, value, made)
  }
}

/** If a map value is a rich text format, re-anchors it to the recreated characters. Other values are unchanged. */
function anchored(edit: Repetition, [, from, to]: Maps, key: string, value: JsonValue): JsonValue {
  const locate = (text: object, id: string) => edit.ids.indexIn(text as Target, id)
  const moved = edit.anchoring?.transfer({ from, to, key, locate }, value) ?? value
  if (moved !== value) edit.adapt()
  return moved
}
