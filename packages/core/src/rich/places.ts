/**
 * Block moves. A moved block's text stays in place, which preserves concurrent edits, but is displayed at a slot: a
 * tombstone in the text. Slots do not move with their enclosing block, so moving one block never moves another.
 */

import { pushTo } from '../lists.ts'
import { addHidden, endUnitAt } from './block-ends.ts'
import type { FormatIndex } from './format-index.ts'
import { type Anchor, byAge, type Format } from './formats.ts'
import { PLACE } from './names.ts'
import { inOrder, sideOf } from './units.ts'

/** A move target. Blocks are displayed after the line that contains the slot, or before it if `isEnd` is set. */
export type Slot = Anchor

/** Returns the move target of each moved line, keyed by line number. */
export function slotsOf(index: FormatIndex): ReadonlyMap<number, Slot> {
  const slots = new Map<number, Slot>()
  for (const place of placesIn(index)) {
    const slot = readSlot(index, place)
    for (const line of index.lines.within(place.from, place.to)) {
      if (!slot) slots.delete(line)
      else slots.set(line, slot)
    }
  }
  return slots
}

/** Returns the order of all lines after the moves in `slots`. */
export function movedOrder({ text, lines }: FormatIndex, slots: ReadonlyMap<number, Slot>): readonly number[] {
  const moved = new Map<number, number[]>()
  for (const line of [...slots.keys()].sort((a, b) => a - b)) pushTo(moved, (slots.get(line) as Slot).unit, line)
  const before = new Map<number, number[]>()
  const behind = new Map<number, number[]>()
  for (const unit of inOrder(text, [...moved.keys()])) {
    const home = lines.at(sideOf(text, unit, false) as number).index
    for (const line of moved.get(unit) as number[]) pushTo(slots.get(line)?.isEnd ? before : behind, home, line)
  }
  const order: number[] = []
  for (let line = 0; line < lines.all.length; line += 1) {
    if (before.has(line)) order.push(...(before.get(line) as number[]))
    if (!slots.has(line)) order.push(line)
    if (behind.has(line)) order.push(...(behind.get(line) as number[]))
  }
  return order
}

function placesIn(index: FormatIndex): Format[] {
  return index.rare.filter(({ name }) => name === PLACE).sort(byAge)
}

/** Returns the move target of a `PLACE` format, or undefined if it has none or the target has not arrived yet. */
function readSlot({ anchors, text }: FormatIndex, { value, key }: Format): Slot | undefined {
  const slot = anchors.read(value, key)
  return !slot || sideOf(text, slot.unit, false) === undefined ? undefined : slot
}

interface Neighbour {
  readonly from: number
  readonly to: number
}

/** Creates a move target after a block, or before the first block. Returns it as the value for a `PLACE` format. */
export function addSlot(index: FormatIndex, before: Neighbour | undefined): string {
  const marker = (before?.from ?? 0) - 1
  const place = before && placesIn(index).findLast(({ from, to }) => from <= marker && to > marker)
  const beside = place && readSlot(index, place)
  const isEnd = beside?.isEnd ?? !before
  const behind = beside?.unit ?? (before && endUnitAt(index, before.to))
  return index.anchors.name(addHidden(index.text, behind, before?.to ?? 0), isEnd)
}
