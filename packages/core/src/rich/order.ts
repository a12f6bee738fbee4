/** The order in which the lines of a rich text show. */
import { difference } from '../codec/difference.ts'
import type { FormatIndex } from './format-index.ts'
import { movedOrder, slotsOf } from './places.ts'
import { areConcurrent, unitAt } from './units.ts'
import { keepWhole, type Row } from './whole.ts'

/**
 * The lines by their numbers; undefined where they show as the text has them.
 * @param around answers the containers around a line, the outermost first; undefined where there are none, or while they are written.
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
      const [one, other] = [unitOf(a), unitOf(b)]
      if (one === undefined || other === undefined || one === other) return false
      const pair = `${one} ${other}`
      const known = index.concurrent.get(pair) ?? areConcurrent(text, one, other)
      index.concurrent.set(pair, known)
      return known
    },
  })
  return whole ?? moved
}

/** The index of each line in an order. A hidden first line has 0. */
export function ranksOf(order: readonly number[]): Uint32Array {
  const ranks = new Uint32Array(order.length + 1)
  for (let rank = 0; rank < order.length; rank += 1) ranks[order[rank] as number] = rank
  return ranks
}

/** From the markers before and after an edit: the former number of each line, or of the one that it was split from. */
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

/** An order with some lines behind another one, or at the start. */
export function movedBehind(
  order: readonly number[],
  moved: ReadonlySet<number>,
  before: number | undefined,
): number[] {
  const end = order.indexOf(before ?? -1) + 1
  const stays = (line: number): boolean => !moved.has(line)
  return [...order.slice(0, end).filter(stays), ...moved, ...order.slice(end).filter(stays)]
}
