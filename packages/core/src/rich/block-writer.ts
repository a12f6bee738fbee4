/** Replaces blocks of a rich text by writing only the difference, so that concurrent edits merge as intended. */

import { textDifference } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import { type TextChange, wordChanges } from '../diff/words.ts'
import { laterFormat } from '../kernel/later-format.ts'
import type { Text } from '../types/text.ts'
import { addHidden, closeBlocks, endUnitAt, insertBeforeUnit } from './block-ends.ts'
import { areBreaks, type Block, MARKER, unitsOf } from './blocks.ts'
import { ContainerMatch } from './containers.ts'
import { formatChanges, type Knows } from './format-changes.ts'
import type { FormatWriter } from './format-writer.ts'
import type { Wanted } from './formats.ts'
import { byAge } from './formats.ts'
import type { Gap, Move } from './gaps.ts'
import { INSIDE, PLACE, REMOVED } from './names.ts'
import { movedBehind, originsOf, ranksOf, shiftedUp } from './order.ts'
import { addSlot } from './places.ts'
import { type BlockMatch, planOf } from './plan.ts'
import type { RichIndex } from './rich-index.ts'
import { deletesFirst, type StoredBlock } from './stored-blocks.ts'
import type { JoinedBlock } from './tables/place-cells.ts'
import { insertUnits, typeAt } from './type-at.ts'
import { deleteBlocksOnUndo } from './undone-blocks.ts'
import { isReproducible } from './units.ts'

/** What an editor knows about the edit with which it replaces blocks. */
export interface WriteOptions {
  /** The first changed position, if known. Resolves ambiguous diffs, such as typing a repeated character. */
  readonly at?: number | undefined
  /** Whether the editor supports a type. Unsupported types are preserved even if the new blocks omit them. */
  readonly knows?: Knows
}

export interface MatchedWrite extends WriteOptions {
  /** With a match, all retained containers must be given by id. Otherwise new ones are matched with existing ones. */
  readonly match?: BlockMatch | undefined
}

/** A deferred text edit at a position. */
interface Edit {
  readonly at: number
  /** The number of code units that the edit deletes. */
  readonly count: number
  /** Whether it deletes a whole block. The order is checked once for a series of these, as that takes linear time. */
  readonly removes?: boolean
  readonly run: () => void
}

export class BlockWriter {
  readonly #text: Text
  readonly #index: RichIndex
  readonly #formats: FormatWriter

  constructor(index: RichIndex, formats: FormatWriter) {
    this.#text = index.text
    this.#index = index
    this.#formats = formats
  }

  /** Replaces the blocks `[first, end)` with `wanted`, preserving node and mark types that `knows` rejects. */
  write(
    first: number,
    end: number,
    wanted: readonly Block[],
    { at, knows = () => true, match }: MatchedWrite = {},
  ): void {
    const [top] = end === 0 ? this.#index.blocks(0, 1) : []
    if (top?.from === 0 && top.inside === undefined && !match?.origins[0]) {
      // The first block has no start marker to insert before, so rewrite it together with the new blocks.
      const { type, attrs, runs } = top
      this.write(0, 1, [...wanted, { type, attrs, runs, inside: [] }], { at, knows, match: match && { origins: [] } })
      return
    }
    const isTyping = this.#isTyping(first, end, wanted)
    const [reorder, moves, gaps] = planOf(this.#index.blocks(first, end), wanted.map(unitsOf), match)
    const write = (): void => {
      const present = this.#index.blocks(first, end)
      // A deleted first block shows while it has text or is the only one. The write must not hide it again.
      const isFixed = isReproducible(this.#text)
      if (
        (!isTyping && !isFixed && this.#text.length === 0) ||
        present.some(({ from, to, isLoose }) => from === 0 && to > 0 && !isLoose)
      )
        this.#undelete(-1, isFixed ? 0 : 1)
      if (present.some(({ isLoose }) => isLoose)) this.#keepingOrder(() => this.#settle(first, end))()
      const [former] = this.#index.blocks(Math.max(0, first - 1), first)
      const [following] = this.#index.blocks(end, end + 1)
      this.#moveAll(reorder, this.#index.blocks(first, end), former)
      const ordered = this.#index.blocks(first, end)
      // Moves do not change stored positions, so these blocks stay valid for the edits.
      this.#moveAll(moves, ordered, former)
      this.#apply(
        gaps.flatMap((gap) =>
          gap.first === gap.end
            ? this.#insertBlocks(ordered[gap.first - 1] ?? former, ordered[gap.first] ?? following, gap)
            : this.#editsFor(gap, ordered.slice(gap.first, gap.end), at),
        ),
      )
      const blocks = this.#index.blocks(first, first + wanted.length)
      this.#formats.writeAll(formatChanges(blocks, wanted, knows))
      this.#writeContainers(blocks, wanted, [former, following], first < end && !match)
      if (isTyping && present[0]?.type === wanted[0]?.type && !gaps[0]?.isApart) return
      deleteBlocksOnUndo(this.#index, this.#formats, [former, ...present, following], first, first + wanted.length)
    }
    if (isTyping) write()
    else {
      this.#storeOrder()
      this.#index.whileTorn(write)
      // A deleted first block stays behind when its container moves. The container then looks split and its lines get
      // reordered, so restore the intended order.
      if (this.#index.rare.some(deletesFirst)) this.#restore(this.#index.whileTorn(() => this.#index.order))
    }
  }

  /** Writes moves so that lines reordered for display (to keep containers contiguous) stay in that order. */
  #storeOrder(): void {
    const index = this.#index
    if (index.isAsStored || index.containers.isEmpty) return
    const { order } = index
    const strays = shiftedUp(
      order,
      index.whileTorn(() => index.order),
    )
    if (strays.length === 0) return
    for (const at of strays)
      this.#move([this.#head(order[at] as number)], index.blocksOf(order.slice(at - 1, at)).at(-1))
    // Correct the order: a moved line also lands after any lines that share the move target of `before`.
    this.#index.whileTorn(() => this.#arrange(order, 0, 0))
  }

  /** Turns deleted but still visible blocks into normal ones, so that a text edit cannot hide or split them. */
  revive(first: number, end: number): void {
    if (this.#index.blocks(first, end).some(({ isLoose }) => isLoose)) this.keepOrder(() => this.#settle(first, end))
    for (const { from, to } of this.#index.blocks(first, end)) this.#undelete(from - 1, to)
  }

  /** Removes the deletion formats that have grown over text in a range. An edit there could make them split a block. */
  #undelete(start: number, end: number): void {
    for (const format of this.#index.rare) {
      const { name, from, to } = format
      if (name === REMOVED && from < to && from >= start && from < end) this.#formats.remove(format)
    }
  }

  /**
   * Runs a text edit and preserves the display order. New lines follow the line that they were split from.
   * @param keepsContainers whether they also stay in its container, for edits that do not write containers themselves.
   */
  keepOrder(edit: () => void, keepsContainers?: boolean): void {
    const index = this.#index
    const { order } = index
    const markers = index.markers()
    edit()
    const ranks = ranksOf(order)
    const origins = originsOf(markers, index.markers())
    const rankOf = (line: number): number => ranks[origins[line] as number] ?? 0
    // A break at the end of a whole list or table leaves it, which is how programs append a paragraph.
    const split = origins.findIndex((origin, line) => origin === origins[line - 1])
    const next = origins.indexOf(order[rankOf(split) + 1] as number)
    this.#placeSplits(origins, keepsContainers && next >= 0 && !!this.#head(next).inside)
    this.#restore([...index.order].sort((a, b) => rankOf(a) - rankOf(b) || a - b))
  }

  /**
   * Copies the place, and optionally the container, to each new line from the line that it was split from. Their
   * formats do not grow, so they miss a marker that is inserted after the text that they were written over.
   */
  #placeSplits(origins: readonly number[], keepsContainers?: boolean): void {
    const changes: Wanted[] = []
    for (let line = 1, source = 0; line < origins.length; line += 1) {
      if (origins[line] !== origins[source]) source = line
      if (source === line) continue
      const { from, to, place, inside } = this.#head(line)
      const origin = this.#head(source)
      if (place !== origin.place) changes.push({ name: PLACE, value: origin.place ?? null, from: from - 1, to })
      if (keepsContainers && inside !== origin.inside && !isReproducible(this.#text))
        changes.push({ name: INSIDE, value: origin.inside ?? null, from: from - 1, to })
    }
    this.#formats.writeAll(changes)
  }

  /**
   * Moves lines until the display order is `wanted`. A split or join can separate a line from its move targets or split
   * a container. `keepWhole` then reorders concurrently inserted lines, even moved ones, unless they were moved one
   * after another. Each retry therefore moves a wider range around the first misplaced line.
   */
  #restore(wanted: readonly number[]): void {
    for (let reach = 0; reach < 2 * wanted.length; reach = 2 * reach || 1) {
      const wrong = this.#index.order.findIndex((line, i) => line !== wanted[i])
      if (wrong < 0) return
      this.#index.whileTorn(() => this.#arrange(wanted, wrong - reach + 1, wrong + reach))
    }
  }

  /** Moves each line in `wanted[first..end)`, and any other out-of-order line, after its wanted predecessor. */
  #arrange(wanted: readonly number[], first: number, end: number): void {
    let ranks = ranksOf(this.#index.order)
    for (const [i, line] of wanted.entries()) {
      const before = wanted[i - 1]
      const follows = before === undefined || (ranks[before] as number) < (ranks[line] as number)
      if (follows && (i < first || i >= end)) continue
      this.#move([this.#head(line)], before === undefined ? before : this.#head(before))
      ranks = ranksOf(this.#index.order)
    }
  }

  /** The first block of a line. */
  #head(line: number): StoredBlock {
    return this.#index.blocksOf([line])[0] as StoredBlock
  }

  /** Whether a write replaces exactly one block and keeps its nesting depth. */
  #isTyping(first: number, end: number, wanted: readonly Block[]): boolean {
    const [block] = end - first === 1 && wanted.length === 1 ? this.#index.blocks(first, end) : []
    return block !== undefined && this.#index.containers.around(block.inside).length === wanted[0]?.inside.length
  }

  /** Restores the start markers of deleted blocks that others have typed in. */
  #settle(first: number, end: number): void {
    const loose = this.#index.blocks(first, end).filter(({ isLoose }) => isLoose)
    for (const { from, to, inside = null } of loose.sort((a, b) => b.from - a.from)) {
      const deletions = this.#index.rare.filter((each) => each.name === REMOVED && each.from === from && each.to > from)
      insertBeforeUnit(this.#text, from, MARKER)
      // Shorten the deletion formats but keep them: concurrent text may still arrive in the preceding deleted blocks.
      for (const format of deletions.sort(byAge)) this.#formats.shorten(format, from)
      this.#formats.write({ name: INSIDE, value: inside, from, to: to + 1 })
    }
  }

  #apply(edits: Edit[]): void {
    // Apply edits from last to first, so that positions stay valid. At equal positions, delete first.
    edits.sort((a, b) => b.at - a.at || b.count - a.count)
    let next = 0
    const runDeletions = this.#keepingOrder(() => {
      while (edits[next]?.removes) edits[next++]?.run()
    })
    while (next < edits.length) {
      if (edits[next]?.removes) runDeletions()
      else edits[next++]?.run()
    }
  }

  /** Applies moves, then corrects the order: a move can overshoot when several lines share a move target. */
  #moveAll(moves: readonly Move[], present: readonly StoredBlock[], former: StoredBlock | undefined): void {
    if (moves.length === 0) return
    const lineOf = ({ from }: StoredBlock): number => this.#index.lines.at(from).index
    let wanted = this.#hasMoves ? this.#index.order : undefined
    for (const [first, blocks] of moves) {
      const moved = blocks.map((i) => present[i] as StoredBlock)
      const before = present[first - 1] ?? former
      this.#move(moved, before)
      wanted &&= movedBehind(wanted, new Set(moved.map(lineOf)), before && lineOf(before))
    }
    if (wanted) this.#restore(wanted)
  }

  #editsFor({ wanted, changes, home }: Gap, old: readonly StoredBlock[], at: number | undefined): Edit[] {
    if (wanted.length === 0) return old.map((block) => this.#remove(block, home))
    if (old.every(({ from, place }, i) => i === 0 || (from - 1 === old[i - 1]?.to && place === old[i - 1]?.place))) {
      return this.#replace(old, wanted.join(MARKER), at, changes)
    }
    // Blocks that are adjacent on screen but not in storage are edited one by one.
    const pairs = Math.min(old.length, wanted.length)
    const changed = old.slice(0, pairs).flatMap((block, i) => {
      return this.#replace([block], wanted.slice(i, i === pairs - 1 ? undefined : i + 1).join(MARKER), at)
    })
    return [...changed, ...old.slice(pairs).map((block) => this.#remove(block))]
  }

  #insertBlocks(before: StoredBlock | undefined, behind: StoredBlock | undefined, { wanted, isApart }: Gap): Edit {
    const beside = (before ?? behind) as StoredBlock
    // A moved first block may be edited by the same write, so its end is no safe place for matched blocks.
    const position = before?.to ?? (isApart && beside.place ? -1 : beside.from - 1)
    const units = wanted.join(MARKER)
    // Position -1 makes this insertion run last, even after an insertion that follows an empty first block.
    if (position < 0 && beside.inside === undefined && beside.place === undefined && !isApart)
      return {
        at: position,
        count: 0,
        run: this.#keepingOrder(() => {
          this.#text.insert(0, units + MARKER)
          closeBlocks(this.#text, 0, units + MARKER)
        }),
      }
    // If the first block was moved or has no marker, insert the new blocks after it, then move them to the front.
    const added = MARKER + units
    const isMoved = !before && (position < 0 || beside.place !== undefined)
    const run = (): void => {
      // Look up the end of the first line again, because other edits have run since this one was queued.
      const at = position < 0 ? this.#head(0).to : isMoved ? beside.to : position
      const isExposed = isApart && endUnitAt(this.#index, at) === undefined
      const insert = (): void => insertUnits(this.#index, at, added)
      if (isMoved && !isReproducible(this.#text)) this.#keepingOrder(insert)()
      else insert()
      if (isExposed) this.#keepOut(at + added.length, beside)
      closeBlocks(this.#text, at, added)
      const place = isMoved ? addSlot(this.#index, undefined) : beside.place
      this.#place(place, at, at + added.length)
    }
    return {
      at: isMoved && position >= 0 ? beside.to : position,
      count: 0,
      run: before ? this.#keepingOrder(run) : run,
    }
  }

  /**
   * Adds a deleted block after newly inserted blocks, to catch text typed concurrently at the end of a preceding block
   * that has no closing tombstone. That text then becomes a separate paragraph in its original container.
   */
  #keepOut(position: number, { inside = '' }: StoredBlock): void {
    addHidden(this.#text, undefined, position, (from) =>
      this.#formats.add({ name: REMOVED, value: inside, from, to: from + 1 }),
    )
  }

  /** Wraps an edit to preserve block order: adding or deleting a marker can put move targets into another line. */
  #keepingOrder(edit: () => void): () => void {
    return this.#hasMoves ? () => this.keepOrder(edit) : edit
  }

  get #hasMoves(): boolean {
    return this.#index.rare.some(({ name }) => name === PLACE)
  }

  /** Gives blocks a move target, or none, overriding any `PLACE` format that already covers them. */
  #place(place: JsonValue | undefined, from: number, to: number): void {
    this.#formats.write({ name: PLACE, value: place ?? null, from, to })
  }

  /** Deletes a whole block. Text typed in it concurrently appears in a separate block. */
  #remove({ from: start, to, inside = '' }: StoredBlock, value: JsonValue = true): Edit {
    const from = Math.max(0, start - 1)
    const run = (): void => {
      const format = { name: REMOVED, value, from: start - 1, to }
      // Deletions that specify a container can have different values, so they must not replace each other.
      if (value === true) this.#formats.write(format)
      else this.#formats.add(format)
      this.#text.delete(from, to - from)
      // Deleting the first block only hides it. Update its container, or the block would reappear in the old one.
      if (start === 0 && value !== true && value !== inside)
        this.#formats.write({ name: INSIDE, value: value || null, from: -1, to: 0 })
    }
    return { at: from, count: to - from, removes: true, run }
  }

  /** Moves blocks so that they follow the block `before`, or to the start if it is undefined. */
  #move(blocks: readonly StoredBlock[], before: StoredBlock | undefined): void {
    for (const [i, { from, to }] of blocks.entries()) {
      this.#place(addSlot(this.#index, blocks[i - 1] ?? before), from - 1, to)
    }
  }

  #replace(old: readonly StoredBlock[], wanted: string, changedAt: number | undefined, known?: Gap['changes']): Edit[] {
    const [first] = old as [StoredBlock]
    const { from } = first
    const present = this.#text.slice(from, (old.at(-1) as StoredBlock).to)
    if (present === wanted && !known?.length) return []
    const changes =
      known ??
      this.#diff(present, wanted, changedAt === undefined ? changedAt : changedAt < from ? Infinity : changedAt - from)
    if (!isReproducible(this.#text)) this.#undelete(from, from + present.length)
    return changes.map((change) => this.#edit(first, { ...change, at: from + change.at }))
  }

  /** Finds one change if its offset is known, and otherwise the changed words. */
  #diff(present: string, wanted: string, offset: number | undefined): TextChange[] {
    const { start, end } = textDifference(present, wanted, offset)
    const deleted = present.slice(start, present.length - end)
    const inserted = wanted.slice(start, wanted.length - end)
    if (offset !== undefined || isReproducible(this.#text)) return [{ at: start, count: deleted.length, inserted }]
    return (
      laterFormat?.diff(this.#text, present, wanted) ??
      wordChanges(deleted, inserted).map((change) => ({ ...change, at: start + change.at }))
    )
  }

  #edit({ from, place }: StoredBlock, change: TextChange): Edit {
    let { at, count, inserted } = change
    // Insert before the block's start marker, so that the marker stays with its text. Unsafe if blocks were moved.
    while (
      count === 0 &&
      at >= from &&
      inserted.endsWith(MARKER) &&
      this.#text.slice(at - 1, at) === MARKER &&
      !this.#hasMoves
    ) {
      inserted = MARKER + inserted.slice(0, -1)
      at -= 1
    }
    // When replacing a line break, insert after the old one, so that concurrent typing stays on its own line.
    const skipped = count === 1 && areBreaks(this.#text.slice(at, at + 1), inserted) ? 1 : 0
    const run = (): void => {
      if (count > skipped) this.#text.delete(at, count)
      if (inserted !== '') typeAt(this.#index, this.#formats, at + skipped, inserted, { isReformatted: true })
      if (skipped > 0) this.#text.delete(at, count)
      closeBlocks(this.#text, at, inserted)
      const border = inserted.indexOf(MARKER)
      if (border >= 0) this.#place(place, at + border, at + inserted.length)
    }
    return {
      at: change.at,
      count,
      run: (this.#text.slice(at, at + count) + inserted).includes(MARKER) ? this.#keepingOrder(run) : run,
    }
  }

  #writeContainers(
    present: readonly StoredBlock[],
    wanted: readonly Block[],
    others: readonly (StoredBlock | undefined)[],
    replaces: boolean,
  ): void {
    const { containers } = this.#index
    const match = new ContainerMatch(containers)
    match.keep(wanted.flatMap(({ inside }) => inside))
    for (const other of others) match.leave(containers.around(other?.inside))
    // Skip matching for pure insertions, which may land in the range of an unrelated container.
    if (replaces)
      for (const [i, { inside }] of present.entries())
        match.match(containers.around(inside), (wanted[i] as Block).inside)
    const changes: Wanted[] = []
    for (const [i, { from, to, inside }] of present.entries()) {
      const { inside: around, isJoined: yields }: JoinedBlock = wanted[i] as Block
      const innermost = match.apply(around)
      if (innermost !== inside) changes.push({ name: INSIDE, value: innermost ?? null, from: from - 1, to, yields })
    }
    this.#formats.writeAll(changes)
  }
}
