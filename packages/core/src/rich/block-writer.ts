/** Replaces blocks of a rich text by writing only the difference, so that concurrent edits merge as intended. */

import { textDifference } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import { type TextChange, wordChanges } from '../diff/words.ts'
import type { Text } from '../types/text.ts'
import { addHidden, closeBlocks, endUnitAt, insertBeforeUnit } from './block-ends.ts'
import { areBreaks, type Block, MARKER, unitsOf } from './blocks.ts'
import { ContainerMatch } from './containers.ts'
import { formatChanges, type Knows } from './format-changes.ts'
import type { FormatWriter } from './format-writer.ts'
import type { Wanted } from './formats.ts'
import { byAge } from './formats.ts'
import { type Gap, gapsBetween, type Plan, withMoves } from './gaps.ts'
import { INSIDE, PLACE, REMOVED } from './names.ts'
import { movedBehind, originsOf, ranksOf } from './order.ts'
import { addSlot } from './places.ts'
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

export interface PlannedWrite extends WriteOptions {
  /** A precomputed diff, from a caller that can match old and new blocks. By default their texts are compared. */
  readonly plan?: Plan
  /** Whether all retained containers are given by id. Otherwise new containers are matched with existing ones. */
  readonly namesContainers?: boolean
}

interface Surroundings {
  /** The block before the written range. */
  readonly former: StoredBlock | undefined
  /** The block after the written range. */
  readonly following: StoredBlock | undefined
  readonly at: number | undefined
}

/** A deferred text edit at a position. */
interface Edit {
  readonly at: number
  /** The number of code units that the edit deletes. */
  readonly count: number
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
    { at, knows = () => true, plan, namesContainers = false }: PlannedWrite = {},
  ): void {
    const [top] = end === 0 ? this.#index.blocks(0, 1) : []
    if (top?.from === 0 && top.inside === undefined && !plan?.gaps[0]?.isApart) {
      // The first block has no start marker to insert before, so rewrite it together with the new blocks.
      const { type, attrs, runs } = top
      this.write(0, 1, [...wanted, { type, attrs, runs, inside: [] }], { at, knows, namesContainers })
      return
    }
    const isTyping = this.#isTyping(first, end, wanted)
    const write = (): void => {
      const present = this.#index.blocks(first, end)
      if (present.some(({ from, to, isLoose }) => from === 0 && to > 0 && !isLoose)) this.#reviveFirst()
      if (present.some(({ isLoose }) => isLoose)) this.#splitting(() => this.#settle(first, end))()
      const [former] = this.#index.blocks(Math.max(0, first - 1), first)
      const [following] = this.#index.blocks(end, end + 1)
      if (plan?.reorder?.length) this.#moveAll(plan.reorder, this.#index.blocks(first, end), former)
      this.#writeText(this.#index.blocks(first, end), wanted.map(unitsOf), { former, following, at }, plan)
      const blocks = this.#index.blocks(first, first + wanted.length)
      this.#formats.writeAll(formatChanges(blocks, wanted, knows))
      this.#writeContainers(blocks, wanted, [former, following], first < end && !namesContainers)
      if (isTyping && present[0]?.type === wanted[0]?.type && !plan?.gaps[0]?.isApart) return
      deleteBlocksOnUndo(this.#index, this.#formats, [former, ...present, following], first, first + wanted.length)
    }
    if (isTyping) write()
    else {
      this.#storeOrder()
      this.#index.whileTorn(write)
      // A deleted first block stays behind when its container moves. The container then looks split and its lines get
      // reordered, so restore the intended order.
      if (this.#hasMoves && this.#index.rare.some(deletesFirst))
        this.#restore(this.#index.whileTorn(() => this.#index.order))
    }
  }

  /** Writes moves so that lines reordered for display (to keep containers contiguous) stay in that order. */
  #storeOrder(): void {
    const strays = straysIn(this.#index)
    if (strays.length === 0) return
    const { order } = this.#index
    for (const [block, before] of strays) this.#move([block], before)
    // Correct the order: a moved line also lands after any lines that share the move target of `before`.
    this.#index.whileTorn(() => this.#arrange(order, 0, 0))
  }

  /** Turns deleted but still visible blocks into normal ones, so that a text edit cannot hide or split them. */
  revive(first: number, end: number): void {
    if (this.#index.blocks(first, end).some(({ isLoose }) => isLoose)) this.keepOrder(() => this.#settle(first, end))
    const blocks = this.#index.blocks(first, end)
    for (const format of this.#index.rare) {
      const { name, from, to } = format
      if (name !== REMOVED || from >= to) continue
      if (blocks.some((block) => from >= block.from - 1 && from < block.to)) this.#formats.remove(format)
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

  /** Undeletes the first block after others have typed in it. Otherwise, emptying it would hide it again. */
  #reviveFirst(): void {
    for (const format of this.#index.rare.filter(deletesFirst)) this.#formats.remove(format)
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

  #writeText(present: readonly StoredBlock[], wanted: readonly string[], around: Surroundings, plan?: Plan): void {
    const units = present.map(({ from, to }) => this.#text.slice(from, to))
    const isRewritten = around.at === undefined && !isReproducible(this.#text)
    const { gaps, moves } =
      plan ??
      withMoves(
        gapsBetween(units, wanted).map((gap) => ({ ...gap, isRewritten })),
        units,
      )
    // Moves do not change stored positions, so `present` stays valid for the edits below.
    if (moves.length > 0) this.#moveAll(moves, present, around.former)
    const edits = gaps.flatMap((gap) => this.#editsFor(gap, present, around))
    // Apply edits from last to first, so that positions stay valid. At equal positions, delete first.
    for (const { run } of edits.sort((a, b) => b.at - a.at || b.count - a.count)) run()
  }

  /** Applies moves, then corrects the order: a move can overshoot when several lines share a move target. */
  #moveAll(moves: Plan['moves'], present: readonly StoredBlock[], former: StoredBlock | undefined): void {
    const lineOf = ({ from }: StoredBlock): number => this.#index.lines.at(from).index
    let wanted = this.#hasMoves ? this.#index.order : undefined
    for (const { first, blocks } of moves) {
      const moved = blocks.map((i) => present[i] as StoredBlock)
      const before = present[first - 1] ?? former
      this.#move(moved, before)
      wanted &&= movedBehind(wanted, new Set(moved.map(lineOf)), before && lineOf(before))
    }
    if (wanted) this.#restore(wanted)
  }

  #editsFor(gap: Gap, present: readonly StoredBlock[], { former, following, at }: Surroundings): Edit[] {
    const { first, end, wanted, isRewritten = false } = gap
    if (first === end) {
      return [this.#insertBlocks(present[first - 1] ?? former, present[first] ?? following, gap)]
    }
    const old = present.slice(first, end)
    if (wanted.length === 0) return this.#removeBlocks(old, gap.home)
    if (old.every(({ from, place }, i) => i === 0 || (from - 1 === old[i - 1]?.to && place === old[i - 1]?.place))) {
      return this.#replace(old, wanted.join(MARKER), at, gap)
    }
    // Blocks that are adjacent on screen but not in storage are edited one by one.
    const pairs = Math.min(old.length, wanted.length)
    const changed = old.slice(0, pairs).flatMap((block, i) => {
      return this.#replace([block], wanted.slice(i, i === pairs - 1 ? undefined : i + 1).join(MARKER), at, {
        isRewritten,
      })
    })
    return [...changed, ...this.#removeBlocks(old.slice(pairs))]
  }

  #insertBlocks(before: StoredBlock | undefined, behind: StoredBlock | undefined, { wanted, isApart }: Gap): Edit {
    const beside = (before ?? behind) as StoredBlock
    const position = before?.to ?? beside.from - 1
    const units = wanted.join(MARKER)
    // Position -1 makes this insertion run last, even after an insertion that follows an empty first block.
    if (position < 0 && beside.inside === undefined && beside.place === undefined && !isApart)
      return { at: position, count: 0, run: () => this.#insertFirst(units + MARKER) }
    // If the first block was moved or has no marker, insert the new blocks after it, then move them to the front.
    const isMoved = !before && (position < 0 || beside.place !== undefined)
    const run = (): void => {
      // Look up the end of the first line again, because other edits have run since this one was queued.
      const at = position < 0 ? this.#head(0).to : isMoved ? beside.to : position
      const isExposed = isApart && endUnitAt(this.#index, at) === undefined
      insertUnits(this.#index, at, MARKER + units)
      if (isExposed) this.#keepOut(at + MARKER.length + units.length, beside)
      closeBlocks(this.#text, at, MARKER + units)
      const place = isMoved ? addSlot(this.#index, undefined) : beside.place
      this.#placeBeside(place, at, at + MARKER.length + units.length)
    }
    return { at: isMoved && position >= 0 ? beside.to : position, count: 0, run: before ? this.#splitting(run) : run }
  }

  #insertFirst(units: string): void {
    this.#text.insert(0, units)
    closeBlocks(this.#text, 0, units)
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

  /** Wraps an edit to preserve block order, because a new marker can separate a line from its move targets. */
  #splitting(edit: () => void): () => void {
    return this.#hasMoves ? () => this.keepOrder(edit) : edit
  }

  get #hasMoves(): boolean {
    return this.#index.rare.some(({ name }) => name === PLACE)
  }

  /** Copies a neighbour's `PLACE` format to new blocks, overriding any `PLACE` format that already covers them. */
  #placeBeside(place: JsonValue | undefined, from: number, to: number): void {
    this.#formats.write({ name: PLACE, value: place ?? null, from, to })
  }

  /** Deletes whole blocks. Text typed in them concurrently appears in separate blocks. */
  #removeBlocks(blocks: readonly StoredBlock[], value: JsonValue = true): Edit[] {
    return blocks.map(({ from: start, to, inside = '' }) => {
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
      return { at: from, count: to - from, run }
    })
  }

  /** Moves blocks so that they follow the block `before`, or to the start if it is undefined. */
  #move(blocks: readonly StoredBlock[], before: StoredBlock | undefined): void {
    for (const [i, { from, to }] of blocks.entries()) {
      this.#formats.write({ name: PLACE, value: addSlot(this.#index, blocks[i - 1] ?? before), from: from - 1, to })
    }
  }

  #replace(
    old: readonly StoredBlock[],
    wanted: string,
    changedAt: number | undefined,
    { kept, isRewritten }: Partial<Gap>,
  ): Edit[] {
    const [first] = old as [StoredBlock]
    const { from } = first
    const present = this.#text.slice(from, (old.at(-1) as StoredBlock).to)
    const startMax = changedAt === undefined || changedAt < from ? undefined : changedAt - from
    const { start, end } = kept ?? textDifference(present, wanted, startMax)
    const [deleted, inserted] = [present, wanted].map((units) => units.slice(start, units.length - end)) as [
      string,
      string,
    ]
    const changes = isRewritten ? wordChanges(deleted, inserted) : [{ at: 0, count: deleted.length, inserted }]
    return changes.map((change) => this.#edit(first, { ...change, at: from + start + change.at }))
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
      if (border >= 0) this.#placeBeside(place, at + border, at + inserted.length)
    }
    return { at, count, run: inserted.includes(MARKER) ? this.#splitting(run) : run }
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

type Stray = readonly [block: StoredBlock, before: StoredBlock | undefined]

/** Returns the blocks that are shifted up for display to keep containers contiguous, each with its predecessor. */
function straysIn(index: RichIndex): Stray[] {
  const strays: Stray[] = []
  if (index.isAsStored || index.containers.isEmpty) return strays
  const { order } = index
  const ranks = ranksOf(index.whileTorn(() => index.order))
  let next = order.length
  for (let at = next - 1; at >= 0; at -= 1) {
    const line = order[at] as number
    next = Math.min(next, ranks[line] as number)
    if (ranks[line] === next) continue
    strays.unshift([index.blocksOf([line])[0] as StoredBlock, index.blocksOf(order.slice(at - 1, at)).at(-1)])
  }
  return strays
}
