/** The edits of the stored text that insert, change and delete blocks. */

import { textDifference } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import { textChanges } from '../diff/text.ts'
import type { TextChange } from '../diff/words.ts'
import { isReproducible } from '../kernel/reproducible.ts'
import type { Text } from '../types/text.ts'
import { addHidden, closeBlocks, endUnitAt } from './block-ends.ts'
import { firstBlockOf, hasMoves, keepingOrder, setPlace } from './block-order.ts'
import { areBreaks, MARKER } from './blocks.ts'
import type { FormatWriter } from './format-writer.ts'
import type { Gap } from './gaps.ts'
import { undelete } from './loose-blocks.ts'
import { INSIDE, REMOVED } from './names.ts'
import { addSlot } from './places.ts'
import type { StoredBlock } from './stored-blocks.ts'
import { insertUnits, typeAt } from './type-at.ts'
import { keepsReleasedBytes } from './units.ts'

/** A deferred text edit at a position. */
interface Edit {
  readonly at: number
  /** The number of code units that the edit deletes. */
  readonly count: number
  /** Whether it deletes a whole block. The order is checked once for a series of these, as that takes linear time. */
  readonly removes?: boolean
  readonly run: () => void
}

export function applyEdits(writer: FormatWriter, edits: Edit[]): void {
  // Apply edits from last to first, so that positions stay valid. At equal positions, delete first.
  edits.sort((a, b) => b.at - a.at || b.count - a.count)
  let next = 0
  const runDeletions = keepingOrder(writer, () => {
    while (edits[next]?.removes) edits[next++]?.run()
  })
  while (next < edits.length) {
    if (edits[next]?.removes) runDeletions()
    else edits[next++]?.run()
  }
}

export function editsFor(
  writer: FormatWriter,
  { wanted, changes, home }: Gap,
  old: readonly StoredBlock[],
  at: number | undefined,
): Edit[] {
  if (wanted.length === 0) return old.map((block) => removeBlock(writer, block, home))
  if (old.every(({ from, place }, i) => i === 0 || (from - 1 === old[i - 1]?.to && place === old[i - 1]?.place))) {
    return replaceText(writer, old, wanted.join(MARKER), at, changes)
  }
  // Blocks that are adjacent on screen but not in storage are edited one by one. The last takes any extra ones.
  return old.flatMap((block, i) =>
    i < wanted.length
      ? replaceText(writer, [block], wanted.slice(i, old[i + 1] && i + 1).join(MARKER), at)
      : removeBlock(writer, block),
  )
}

export function insertBlocks(
  writer: FormatWriter,
  before: StoredBlock | undefined,
  behind: StoredBlock | undefined,
  { wanted, isApart }: Gap,
): Edit {
  const { index, text } = writer
  const beside = (before ?? behind) as StoredBlock
  // A moved first block may be edited by the same write, so its end is no safe place for matched blocks.
  const position = before?.to ?? (isApart && beside.place ? -1 : beside.from - 1)
  const units = wanted.join(MARKER)
  // Position -1 makes this insertion run last, even after an insertion that follows an empty first block.
  if (position < 0 && beside.inside === undefined && beside.place === undefined && !isApart)
    return {
      at: position,
      count: 0,
      run: keepingOrder(writer, () => {
        text.insert(0, units + MARKER)
        closeBlocks(text, 0, units + MARKER)
      }),
    }
  // If the first block was moved or has no marker, insert the new blocks after it, then move them to the front.
  const added = MARKER + units
  const isMoved = !before && (position < 0 || beside.place !== undefined)
  const run = (): void => {
    // Look up the end of the first line again, because other edits have run since this one was queued.
    const at = position < 0 ? firstBlockOf(index, 0).to : isMoved ? beside.to : position
    const isExposed = isApart && endUnitAt(index, at) === undefined
    const insert = (): void => insertUnits(index, at, added)
    if (isMoved) keepingOrder(writer, insert)()
    else insert()
    if (isExposed) keepOut(writer, at + added.length, beside)
    closeBlocks(text, at, added)
    setPlace(writer, isMoved ? addSlot(index, undefined) : beside.place, at, at + added.length)
  }
  return {
    at: isMoved && position >= 0 ? beside.to : position,
    count: 0,
    run: before ? keepingOrder(writer, run, true) : run,
  }
}

/**
 * Adds a deleted block after newly inserted blocks, to catch text typed concurrently at the end of a preceding block
 * that has no closing tombstone. That text then becomes a separate paragraph in its original container.
 */
function keepOut(writer: FormatWriter, position: number, { inside = '' }: StoredBlock): void {
  addHidden(writer.text, undefined, position, (from) =>
    writer.add({ name: REMOVED, value: inside, from, to: from + 1 }),
  )
}

/** Deletes a whole block. Text typed in it concurrently appears in a separate block. */
function removeBlock(
  writer: FormatWriter,
  { from: start, to, inside = '' }: StoredBlock,
  value: JsonValue = true,
): Edit {
  const from = Math.max(0, start - 1)
  const run = (): void => {
    const format = { name: REMOVED, value, from: start - 1, to }
    // Deletions that specify a container can have different values, so they must not replace each other.
    if (value === true) writer.write(format)
    else writer.add(format)
    writer.text.delete(from, to - from)
    // Deleting the first block only hides it. Update its container, or the block would reappear in the old one.
    if (start === 0 && value !== true && value !== inside)
      writer.write({ name: INSIDE, value: value || null, from: -1, to: 0 })
  }
  return { at: from, count: to - from, removes: true, run }
}

function replaceText(
  writer: FormatWriter,
  old: readonly StoredBlock[],
  wanted: string,
  changedAt: number | undefined,
  known?: Gap['changes'],
): Edit[] {
  const { text } = writer
  const [first] = old as [StoredBlock]
  const { from } = first
  const present = text.slice(from, (old.at(-1) as StoredBlock).to)
  if (present === wanted && !known?.length) return []
  const offset = changedAt === undefined ? changedAt : changedAt < from ? Infinity : changedAt - from
  const changes = known ?? changesBetween(text, present, wanted, offset)
  if (!keepsReleasedBytes(text)) undelete(writer, (start) => start >= from && start < from + present.length)
  return changes.map((change) => editOf(writer, first, { ...change, at: from + change.at }))
}

/** Finds one change if its offset is known, and otherwise the changed words. */
function changesBetween(text: Text, present: string, wanted: string, offset: number | undefined): TextChange[] {
  const { start, end } = textDifference(present, wanted, offset)
  const deleted = present.slice(start, present.length - end)
  const inserted = wanted.slice(start, wanted.length - end)
  if (offset !== undefined || isReproducible(text)) return [{ at: start, count: deleted.length, inserted }]
  return textChanges(present, wanted)
}

function editOf(writer: FormatWriter, { from, place }: StoredBlock, change: TextChange): Edit {
  const { index, text } = writer
  let { at, count, inserted } = change
  // Insert before the block's start marker, so that the marker stays with its text. Unsafe if blocks were moved.
  while (
    count === 0 &&
    at >= from &&
    inserted.endsWith(MARKER) &&
    text.slice(at - 1, at) === MARKER &&
    !hasMoves(index)
  ) {
    inserted = MARKER + inserted.slice(0, -1)
    at -= 1
  }
  // When replacing a line break, insert after the old one, so that concurrent typing stays on its own line.
  const skipped = count === 1 && areBreaks(text.slice(at, at + 1), inserted) ? 1 : 0
  const run = (): void => {
    if (count > skipped) text.delete(at, count)
    if (inserted !== '') typeAt(writer, at + skipped, inserted, { isReformatted: true })
    if (skipped > 0) text.delete(at, count)
    closeBlocks(text, at, inserted)
    const border = inserted.indexOf(MARKER)
    if (border >= 0) setPlace(writer, place, at + border, at + inserted.length)
  }
  return {
    // e16ee86a sorts edits by the shifted position.
    at: keepsReleasedBytes(text) ? at : change.at,
    count,
    run: (text.slice(at, at + count) + inserted).includes(MARKER)
      ? keepingOrder(writer, run, inserted.includes(MARKER))
      : run,
  }
}
