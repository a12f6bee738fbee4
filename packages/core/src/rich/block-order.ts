/** Moves blocks, and keeps their display order while their text is edited. */

import type { JsonValue } from '../codec/json.ts'
import { isReproducible } from '../kernel/reproducible.ts'
import type { FormatWriter } from './format-writer.ts'
import type { Wanted } from './formats.ts'
import type { Move } from './gaps.ts'
import { INSIDE, PLACE } from './names.ts'
import { movedBehind, originsOf, ranksOf, shiftedUp } from './order.ts'
import { addSlot } from './places.ts'
import type { RichIndex } from './rich-index.ts'
import type { StoredBlock } from './stored-blocks.ts'
import { keepsReleasedBytes } from './units.ts'

export const hasMoves = (index: RichIndex): boolean => index.rare.some(({ name }) => name === PLACE)

/** The first block of a line. */
export const firstBlockOf = (index: RichIndex, line: number): StoredBlock => index.blocksOf([line])[0] as StoredBlock

/** Gives blocks a move target, or none, overriding any `PLACE` format that already covers them. */
export function setPlace(writer: FormatWriter, place: JsonValue | undefined, from: number, to: number): void {
  writer.write({ name: PLACE, value: place ?? null, from, to })
}

/** Moves blocks so that they follow the block `before`, or to the start if it is undefined. */
function move(writer: FormatWriter, blocks: readonly StoredBlock[], before: StoredBlock | undefined): void {
  for (const [i, { from, to }] of blocks.entries()) {
    setPlace(writer, addSlot(writer.index, blocks[i - 1] ?? before), from - 1, to)
  }
}

/** Applies moves, then corrects the order: a move can overshoot when several lines share a move target. */
export function moveAll(
  writer: FormatWriter,
  moves: readonly Move[],
  present: readonly StoredBlock[],
  former: StoredBlock | undefined,
): void {
  const { index } = writer
  if (moves.length === 0) return
  const lineOf = ({ from }: StoredBlock): number => index.lines.at(from).index
  let wanted = hasMoves(index) ? index.order : undefined
  for (const [first, blocks] of moves) {
    const moved = blocks.map((i) => present[i] as StoredBlock)
    const before = present[first - 1] ?? former
    move(writer, moved, before)
    wanted &&= movedBehind(wanted, new Set(moved.map(lineOf)), before && lineOf(before))
  }
  if (wanted) restoreOrder(writer, wanted)
}

/** Writes moves so that lines reordered for display (to keep containers contiguous) stay in that order. */
export function storeOrder(writer: FormatWriter): void {
  const { index } = writer
  if (index.isAsStored || index.containers.isEmpty) return
  const { order } = index
  const strays = shiftedUp(
    order,
    index.whileTorn(() => index.order),
  )
  if (strays.length === 0) return
  for (const at of strays)
    move(writer, [firstBlockOf(index, order[at] as number)], index.blocksOf(order.slice(at - 1, at)).at(-1))
  // Correct the order: a moved line also lands after any lines that share the move target of `before`.
  index.whileTorn(() => arrange(writer, order, 0, 0))
}

/**
 * Wraps an edit to preserve block order: adding or deleting a marker can put move targets into another line.
 * @param splits whether the edit splits a line, which is the only case that e16ee86a handles.
 */
export function keepingOrder(writer: FormatWriter, edit: () => void, splits?: boolean): () => void {
  return hasMoves(writer.index) && (splits || !keepsReleasedBytes(writer.text)) ? () => keepOrder(writer, edit) : edit
}

/**
 * Runs a text edit and preserves the display order. New lines follow the line that they were split from.
 * @param keepsContainers whether they also stay in its container, for edits that do not write containers themselves.
 */
export function keepOrder(writer: FormatWriter, edit: () => void, keepsContainers?: boolean): void {
  const { index } = writer
  const { order } = index
  const markers = index.markers()
  edit()
  const ranks = ranksOf(order)
  const origins = originsOf(markers, index.markers())
  const rankOf = (line: number): number => ranks[origins[line] as number] ?? 0
  // A break at the end of a whole list or table leaves it, which is how programs append a paragraph.
  const split = origins.findIndex((origin, line) => origin === origins[line - 1])
  const next = origins.indexOf(order[rankOf(split) + 1] as number)
  placeSplits(writer, origins, keepsContainers && next >= 0 && !!firstBlockOf(index, next).inside)
  restoreOrder(
    writer,
    [...index.order].sort((a, b) => rankOf(a) - rankOf(b) || a - b),
  )
}

/**
 * Copies the place, and optionally the container, to each new line from the line that it was split from. Their
 * formats do not grow, so they miss a marker that is inserted after the text that they were written over.
 */
function placeSplits(writer: FormatWriter, origins: readonly number[], keepsContainers?: boolean): void {
  const { index } = writer
  const changes: Wanted[] = []
  for (let line = 1, source = 0; line < origins.length; line += 1) {
    if (origins[line] !== origins[source]) source = line
    if (source === line) continue
    const { from, to, place, inside } = firstBlockOf(index, line)
    const origin = firstBlockOf(index, source)
    if (place !== origin.place) changes.push({ name: PLACE, value: origin.place ?? null, from: from - 1, to })
    if (keepsContainers && inside !== origin.inside && !isReproducible(writer.text))
      changes.push({ name: INSIDE, value: origin.inside ?? null, from: from - 1, to })
  }
  writer.writeAll(changes)
}

/**
 * Moves lines until the display order is `wanted`. A split or join can separate a line from its move targets or split
 * a container. `keepWhole` then reorders concurrently inserted lines, even moved ones, unless they were moved one
 * after another. Each retry therefore moves a wider range around the first misplaced line.
 */
export function restoreOrder(writer: FormatWriter, wanted: readonly number[]): void {
  const { index } = writer
  for (let reach = 0; reach < 2 * wanted.length; reach = 2 * reach || 1) {
    const wrong = index.order.findIndex((line, i) => line !== wanted[i])
    if (wrong < 0) return
    index.whileTorn(() => arrange(writer, wanted, wrong - reach + 1, wrong + reach))
  }
}

/** Moves each line in `wanted[first..end)`, and any other out-of-order line, after its wanted predecessor. */
function arrange(writer: FormatWriter, wanted: readonly number[], first: number, end: number): void {
  const { index } = writer
  let ranks = ranksOf(index.order)
  for (const [i, line] of wanted.entries()) {
    const before = wanted[i - 1]
    const follows = before === undefined || (ranks[before] as number) < (ranks[line] as number)
    if (follows && (i < first || i >= end)) continue
    move(writer, [firstBlockOf(index, line)], before === undefined ? before : firstBlockOf(index, before))
    ranks = ranksOf(index.order)
  }
}
