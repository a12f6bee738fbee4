/** Computes the display order of a rich text's lines. */
import { difference } from '../codec/difference.ts'
import type { FormatIndex } from './format-index.ts'
import { movedOrder, slotsOf } from './places.ts'
import { areConcurrent, unitAt } from './units.ts'
import { keepWhole, type Row } from './whole.ts'

/**
 * Returns the line indices in display order, or undefined if that equals the stored order.
 * @param around returns a line's containers, outermost first. Pass undefined to skip grouping by container, during a
 *   write or if the text has no containers.
 */
export function shownOrder(index: FormatIndex, around: Row['around'] | undefined): readonly number[] | undefined {
  const { text, lines } = index
  const slots = slotsOf(index)
  const moved = slots.size === 0 ? undefined : movedOrder(index, slots)
  if (!around) return moved
  const unitOf = (line: number): number | undefined => {
    return slots.get(line)?.unit ?? (line === 0 ? undefined : unitAt(text, lines.startOf(line) - 1))
  }
  const whole = keepWhole(moved ?? [...lines.all.keys()], {
    around,
    areConcurrent: (a, b) => {
      const one = unitOf(a)
      const other = unitOf(b)
      if (one === undefined || other === undefined || one === other) return false
      const pair = `${one} ${other}`
      const known = index.concurrent.get(pair) ?? areConcurrent(text, one, other)
      index.concurrent.set(pair, known)
      return known
    },
  })
  return whole ?? moved
}

/** Returns each line's index in `order`. A hidden first line gets 0. */
export function ranksOf(order: readonly number[]): Uint32Array {
  const ranks = new Uint32Array(order.length + 1)
  for (let rank = 0; rank < order.length; rank += 1) ranks[order[rank] as number] = rank
  return ranks
}

/** Maps each line to its index before an edit, by comparing markers. A new line maps to the line it split from. */
export function originsOf(before: readonly number[], after: readonly number[]): number[] {
  const { start, end } = difference(before, after, (a, b) => a === b)
  const between = new Map(before.slice(start, before.length - end).map((marker, i) => [marker, start + i]))
  let origin = start - 1
  return after.map((marker, line) => {
    if (line < start) return line
    if (line >= after.length - end) return line + before.length - after.length
    origin = between.get(marker) ?? origin
    return origin
  })
}

/** Returns `order` with the `moved` lines placed after the line `before`, or at the start. */
export function movedBehind(
  order: readonly number[],
  moved: ReadonlySet<number>,
  before: number | undefined,
): number[] {
  const end = order.indexOf(before ?? -1) + 1
  const stays = (line: number): boolean => !moved.has(line)
  return [...order.slice(0, end).filter(stays), ...moved, ...order.slice(end).filter(stays)]
}

/** Returns the indices in `order` of the lines that precede a line which they follow in `former`. */
export function shiftedUp(order: readonly number[], former: readonly number[]): number[] {
  const ranks = ranksOf(former)
  const found: number[] = []
  for (let at = order.length - 1, least = order.length; at >= 0; at -= 1) {
    const rank = ranks[order[at] as number] as number
    if (rank > least) found.push(at)
    else least = rank
  }
  return found.reverse()
}
