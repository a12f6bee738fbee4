/** Refuses the parts of an edit that would mean something else in the target. */

import * as $ from '../kernel/members.ts'
import { type Guard, type IdMap, isSame, type Target } from '../kernel/repetition.ts'
import * as tags from '../kernel/tags.ts'
import type { Tree } from '../types/tree.ts'
import { withOwnBlocks } from './rich/blocks.ts'
import { formatsLostText, misplacesText, reshapesLostTable } from './rich/guard.ts'

export const sameMeaning: Guard = {
  refuses(was, is, to, ids, typing) {
    const tag = is[$.tag]
    if (tag === tags.tree) return removesOtherNodes(...([was, is, to] as unknown as [Tree, Tree, Tree]))
    // Skip concurrent values: writing them in turn keeps only the last.
    if (tag === tags.mvreg) return (is.toJSON() as unknown[]).length > 1 && !isSame(was, is)
    if (tag === tags.rga) return replacesLostValue(was, is, to, ids)
    const edit = { was, is, to, ids, typing }
    return tag === tags.struct && (reshapesLostTable(edit) || misplacesText(edit))
  },

  aroundFields: withOwnBlocks,

  refusesKey(was, is, to, key, ids) {
    const [former, tag, present] = [was, is, to].map((map) => map?.[$.find](key)?.[$.tag])
    if (tag === tags.lww) return formatsLostText(is, to, key, ids)
    // An edit inside a value must not replace a stored value of another type.
    return former === tag && present !== undefined && present !== tag
  },
}

/** Whether the edit deletes, purges or recreates a node that only a lost edit had emptied or deleted. */
function removesOtherNodes(was: Tree, is: Tree, to: Tree): boolean {
  const [before, now] = [was[$.shape], is[$.shape]]
  for (const { id, shows, parent } of to[$.shape].all()) {
    const [former, node] = [before.get(id), now.get(id)]
    if (former && !node && shows && !former.shows) return true
    if (shows && node?.shows && former?.shows === false) return true
    if (!node || !parent || node.slot !== former?.slot || !before.get(parent.id)) continue
    if (!now.get(parent.id) || (shows && node.shows && was.has(parent.id) && !is.has(parent.id))) return true
  }
  return false
}

/** Whether the edit replaces or deletes a lost element, in whose place the target has another one. */
function replacesLostValue(was: Target, is: Target, to: Target, ids: IdMap): boolean {
  const [before, kept] = [was.ids(), new Set(is.ids())]
  if (before.every((id) => kept.has(id))) return false
  const indices = before.map((id) => ids.indexIn(to, id))
  const seen = new Set(indices)
  let next = 0
  for (const [at, index] of indices.entries()) {
    if (index !== undefined) next = index + 1
    else if (!kept.has(before[at] as string) && next < to.length && !seen.has(next)) return true
  }
  return false
}
