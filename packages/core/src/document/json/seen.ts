/** Determines which JSON values an author had observed, when a server bases a change on an earlier version. */
import { packDot } from '../../causality/dot.ts'
import { originalsOf } from '../../kernel/lists/assign.ts'
import * as $ from '../../kernel/members.ts'
import { sees } from '../../kernel/seen.ts'
import type { OrMap } from '../../types/or-map.ts'
import type { Rga } from '../../types/rga.ts'
import * as tags from '../../types/tag-numbers.ts'

/** Whether the author had observed this exact list element, or the current write of this map key. */
export function sawValue(parent: OrMap | Rga, step: string | number): boolean {
  const dot =
    parent[$.tag] === tags.rga ? (parent as Rga)[$.dotAt](step as number) : (parent as OrMap).presence(`${step}`)?.dot
  return dot !== undefined && sees(parent[$.place].site, dot)
}

/** Whether the author had seen the element at an index, or an earlier element that it replaced. */
export function sawElement(list: Rga, index: number): boolean {
  const { site } = list[$.place]
  if (!site.observes || sawValue(list, index)) return true
  return originalsOf(list, list[$.dotAt](index)).some((original) => sees(site, original))
}

/** Whether the author had seen every insertion into a list. O(runs). */
export function sawAllInsertions(list: Rga): boolean {
  const { site } = list[$.place]
  let saw = true
  list[$.sequence].forEachRun((actor, counter, count, isDeleted) => {
    // The author may have seen a converted array, but not the edit that removed one of its elements.
    saw &&= sees(site, packDot(actor, counter + count - 1)) && !(isDeleted && site.isDerived(actor))
  })
  return saw
}
