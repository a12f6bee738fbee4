/**
 * A placeholder is an id that a stand-in has added to a list or text. It is hidden by a deletion in the name of its own
 * author, who cannot have made one: that would come after the change which has not arrived. The author of a
 * converted value is a derived actor, which makes no changes at all.
 */

import { dotActor, packDot } from '../causality/dot.ts'
import type { DotPrefixes } from '../causality/dot-prefixes.ts'
import type { Site } from '../kernel/site.ts'
import { elementsIn, indexOf, type Order } from './elements.ts'
import type { MarkTable, Piece } from './mark-table.ts'
import type { Content, Range } from './marks.ts'

/** Ids whose change has arrived. They have content unless they have been deleted since. */
export interface Arrival extends Range {
  readonly content: Content | undefined
}

/** One of two states that are about to be merged. */
export interface Side {
  readonly order: Order
  readonly marks: MarkTable
  readonly context: DotPrefixes | undefined
  readonly reserved: DotPrefixes | undefined
  content(index: number, count: number): Content
}

/** Meaningful only for ids whose change is not known. */
export const isPlaceholder = ({ first, mark }: Piece): boolean => mark?.counts.get(dotActor(first)) === 1

/** Returns the placeholders of one side that the other has as elements, unless their author has deleted them. */
export function arrivalsIn(site: Site, { marks, context, reserved }: Side, other: Side): Arrival[] {
  const derived = marks.all().filter((run) => isPlaceholder(run) && site.isDerived(dotActor(run.first)))
  return Array.from({ length: reserved?.actorCount ?? 0 }, (_, actor) => {
    const known = context?.prefix(actor) ?? 0
    const count = Math.min(reserved?.prefix(actor) ?? 0, other.context?.prefix(actor) ?? 0) - known
    return marks.pieces({ first: packDot(actor, known + 1), count }).filter(isPlaceholder)
  })
    .flat()
    .concat(derived)
    .flatMap((placeholders) => elementsIn(other.order, placeholders))
    .flatMap((elements) =>
      other.marks
        .pieces(elements)
        .filter((piece) => !isPlaceholder(piece))
        .map(({ first, count }) => ({
          first,
          count,
          content: elements.isShown ? other.content(indexOf(other.order, first), count) : undefined,
        })),
    )
}
