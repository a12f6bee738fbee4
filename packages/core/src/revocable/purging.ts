/** Finds the content that a list or text keeps for undo, and makes its deletion permanent. */
import { dotActor, dotCounter } from '../causality/dot.ts'
import { lookUpElementId } from '../kernel/lists/element-id.ts'
import type { Revocable } from '../kernel/lists/revocable.ts'
import * as $ from '../kernel/members.ts'
import { isAwaited } from '../kernel/seen.ts'
import { added } from '../lists.ts'
import type { Hidden } from './hidden.ts'
import { type Content, clip, ERASED, endOf, hides, isErased, isExpired, type MarkedRun, type Range } from './marks.ts'
import { isPlaceholder } from './placeholders.ts'

/** Returns what a purge may take. Placeholders are not among it, because their content may still arrive. */
export function hiddenRuns<C extends Content>(list: Revocable<C>): MarkedRun[] {
  const { site } = list[$.place]
  if (list[$.sequence].idCount === list.length) return []
  const mayArrive = (id: number): boolean => isAwaited(site, id) || site.isDerived(dotActor(id))
  return (list[$.deletions]?.table().all() ?? []).filter(
    (run) => hides(run.mark) && !isErased(run.mark) && !(isPlaceholder(run) && mayArrive(endOf(run) - 1)),
  )
}

/** Returns the parts of a range that have expired with the value around them. */
export function expiredRuns<C extends Content>(list: Revocable<C>, range: Range): MarkedRun[] {
  return (list[$.deletions]?.table().pieces(range) ?? []).filter((piece): piece is MarkedRun => isExpired(piece.mark))
}

/** Makes the deletion of hidden ids permanent, by sending it as format 1 does. The caller touches the list. */
export function purgeRun<C extends Content>(list: Revocable<C>, { first, count }: Range, erases?: boolean): void {
  const deletions = list[$.openDeletions]()
  list[$.place].site.mark()
  if (erases) deletions.write({ first, count, mark: ERASED, content: undefined })
  else deletions.table().delete({ first, count })
  list[$.gone] = added(list[$.gone], { actor: dotActor(first), counter: dotCounter(first), count })
}

/** Called after a reset. Inside a deleted record, that is part of purging or replacing the record. */
export function purgeHidden<C extends Content>(list: Revocable<C>): void {
  const { format, repairs } = list[$.place].site
  if (format === 1 || list[$.shows]()) return
  const holdsContainers = $.holdsContainers in list && list[$.holdsContainers]
  // Expiry keeps the marks without content, so that late edits find the same ids when the value returns.
  const isKept = ({ mark }: MarkedRun): boolean =>
    repairs.isExpiring && (isExpired(mark) || (mark.seconds === 0 && !holdsContainers))
  for (const run of hiddenRuns(list)) if (!isKept(run)) purgeRun(list, run)
}

/** @param only an element id. */
export function hiddenElements<C extends Content>(list: Revocable<C>, only?: string): Hidden[] {
  let runs = hiddenRuns(list)
  if (only !== undefined) {
    const first = list[$.standIn](lookUpElementId(list[$.place].site, only) ?? 0)
    runs = runs.filter((run) => run.first <= first && first < endOf(run)).map((run) => clip(run, { first, count: 1 }))
  }
  return runs.map((run) => ({
    seconds: run.mark.seconds,
    bytes: () =>
      run.content === undefined ? 0 : (list[$.sizeOf]?.(run.first, run.content as C) ?? run.content.length),
    purge: (erases) => purgeRun(list, run, erases),
  }))
}
