/**
 * Replaces blocks of a rich text and writes only the difference, so that concurrent edits of others are kept and merge as both meant them.
 */
import { isSameJson, textDifference } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Text } from '../types/text.ts'
import { type Block, MARKER, PARAGRAPH, type Run, toUnits, unitsOf } from './blocks.ts'
import { ContainerMatch } from './containers.ts'
import type { FormatWriter, Wanted } from './format-writer.ts'
import { type Gap, gapsBetween, type Plan, withMoves } from './gaps.ts'
import { BLOCK, EMBEDDED, INSIDE, PLACE, REMOVED, TYPE } from './names.ts'
import { addSlot } from './places.ts'
import type { RichIndex } from './rich-index.ts'
import type { StoredBlock } from './stored-blocks.ts'
import { typeAt } from './type-at.ts'

interface Parts {
  readonly text: Text
  readonly index: RichIndex
  readonly formats: FormatWriter
}

type Knows = (type: string) => boolean

export interface WriteOptions {
  /** Where the text was changed first, if that is known: of two equal characters side by side, either may be the new one. */
  readonly at?: number | undefined
  /** Whether the editor knows a type. What it cannot show is kept, although it is missing in the wanted blocks. */
  readonly knows?: Knows
}

export interface PlannedWrite extends WriteOptions {
  /** What differs, from a writer who knows which block became which. Otherwise their texts are compared. */
  readonly plan?: Plan
}

interface Surroundings {
  /** The block before those that are written. */
  readonly former: StoredBlock | undefined
  /** The block behind them. */
  readonly following: StoredBlock | undefined
  readonly at: number | undefined
}

/** A change of the text from a position on. */
interface Edit {
  readonly at: number
  /** How many units it deletes. */
  readonly count: number
  readonly run: () => void
}

export class BlockWriter {
  readonly #parts: Parts

  constructor(parts: Parts) {
    this.#parts = parts
  }

  /**
   * Makes the blocks from one to before another what is wanted, as far as `knows` says that whoever wants it knows the types of nodes and marks.
   */
  write(
    first: number,
    end: number,
    wanted: readonly Block[],
    { at, knows = () => true, plan }: PlannedWrite = {},
  ): void {
    const { index } = this.#parts
    const [top] = end === 0 ? index.blocks(0, 1) : []
    if (top?.from === 0 && top.inside === undefined) {
      // What is written before the first block takes its place, as that has no marker of its own.
      const { type, attrs, runs } = top
      this.write(0, 1, [...wanted, { type, attrs, runs, inside: [] }], { at, knows })
      return
    }
    const write = (): void => {
      this.#settle(first, end)
      const [former] = index.blocks(Math.max(0, first - 1), first)
      const [following] = index.blocks(end, end + 1)
      this.#writeText(index.blocks(first, end), wanted.map(unitsOf), { former, following, at }, plan)
      const blocks = index.blocks(first, first + wanted.length)
      this.#writeFormats(blocks, wanted, knows)
      this.#writeContainers(blocks, wanted, [former, following], first < end)
    }
    if (this.#isTyping(first, end, wanted)) write()
    else {
      // Blocks that show elsewhere than the text has them, as others wrote there at the same time, stay where they show, whatever becomes of their containers.
      for (const { block, before } of index.strays()) this.#move([block], before)
      index.whileTorn(write)
    }
  }

  /** Whether blocks and containers stay as they are. */
  #isTyping(first: number, end: number, wanted: readonly Block[]): boolean {
    const { index } = this.#parts
    const [block] = end - first === 1 && wanted.length === 1 ? index.blocks(first, end) : []
    return block !== undefined && index.containers.around(block.inside).length === wanted[0]?.inside.length
  }

  /** Gives back the marker to blocks that others have written in after they were deleted. */
  #settle(first: number, end: number): void {
    const { index, text, formats } = this.#parts
    const loose = index.blocks(first, end).filter(({ isLoose }) => isLoose)
    for (const { from, to } of loose.sort((a, b) => b.from - a.from)) {
      formats.write({ name: REMOVED, value: null, from, to })
      text.insert(from, MARKER)
    }
  }

  #writeText(present: readonly StoredBlock[], wanted: readonly string[], around: Surroundings, plan?: Plan): void {
    const { text } = this.#parts
    const units = present.map(({ from, to }) => text.slice(from, to))
    const { gaps, moves } = plan ?? withMoves(gapsBetween(units, wanted), units)
    // These change no position.
    for (const { first, blocks } of moves)
      this.#move(
        blocks.map((i) => present[i] as StoredBlock),
        present[first - 1] ?? around.former,
      )
    const edits = gaps.flatMap((gap) => this.#editsFor(gap, present, around))
    // From the end on, so that the places before stay. Of two edits at one place, the deletion is first.
    for (const { run } of edits.sort((a, b) => b.at - a.at || b.count - a.count)) run()
  }

  #editsFor(gap: Gap, present: readonly StoredBlock[], { former, following, at }: Surroundings): Edit[] {
    const { first, end, wanted } = gap
    if (first === end) {
      return [this.#insertBlocks(present[first - 1] ?? former, present[first] ?? following, wanted)]
    }
    const old = present.slice(first, end)
    if (wanted.length === 0) return this.#removeBlocks(old, gap.home)
    if (old.every(({ from, place }, i) => i === 0 || (from - 1 === old[i - 1]?.to && place === old[i - 1]?.place))) {
      return [this.#replace(old, wanted.join(MARKER), at)]
    }
    // What shows together but stands apart is changed block by block.
    const pairs = Math.min(old.length, wanted.length)
    const changed = old.slice(0, pairs).map((block, i) => {
      return this.#replace([block], wanted.slice(i, i === pairs - 1 ? undefined : i + 1).join(MARKER), at)
    })
    return [...changed, ...this.#removeBlocks(old.slice(pairs))]
  }

  #insertBlocks(before: StoredBlock | undefined, behind: StoredBlock | undefined, wanted: readonly string[]): Edit {
    const { text, index } = this.#parts
    const beside = (before ?? behind) as StoredBlock
    const position = before?.to ?? beside.from - 1
    const units = wanted.join(MARKER)
    if (position < 0 && beside.inside === undefined)
      return { at: 0, count: 0, run: () => text.insert(0, units + MARKER) }
    // The first block stays where it is if it begins a list or a table and has no marker of its own, or if it was moved: what goes before it is moved there.
    const isMoved = before === undefined && (position < 0 || beside.place !== undefined)
    const at = isMoved ? beside.to : position
    const run = (): void => {
      text.insert(at, MARKER + units)
      const place = isMoved ? addSlot(index, undefined) : beside.place
      this.#placeBeside(place, at, at + MARKER.length + units.length)
    }
    // What goes before all is written last.
    return { at: position < 0 ? 0 : at, count: 0, run }
  }

  /** New blocks show beside one that was moved, and not with another moved block whose place reaches over them. */
  #placeBeside(place: JsonValue | undefined, from: number, to: number): void {
    this.#parts.formats.write({ name: PLACE, value: place ?? null, from, to })
  }

  /** Deletes whole blocks. What others write in them at the same time shows in blocks of its own. */
  #removeBlocks(blocks: readonly StoredBlock[], value: JsonValue = true): Edit[] {
    const { text, formats } = this.#parts
    return blocks.map(({ from: start, to }) => {
      const from = Math.max(0, start - 1)
      const run = (): void => {
        formats.write({ name: REMOVED, value, from: start - 1, to })
        text.delete(from, to - from)
      }
      return { at: from, count: to - from, run }
    })
  }

  /** Shows blocks behind another one, or before all. */
  #move(blocks: readonly StoredBlock[], before: StoredBlock | undefined): void {
    const { formats, index } = this.#parts
    for (const [i, { from, to }] of blocks.entries()) {
      formats.write({ name: PLACE, value: addSlot(index, blocks[i - 1] ?? before), from: from - 1, to })
    }
  }

  #replace(old: readonly StoredBlock[], wanted: string, changedAt?: number): Edit {
    const { text, index, formats } = this.#parts
    const [{ from, place }] = old as [StoredBlock]
    const present = text.slice(from, (old.at(-1) as StoredBlock).to)
    const startMax = changedAt === undefined || changedAt < from ? undefined : changedAt - from
    const { start, end } = textDifference(present, wanted, startMax)
    const count = present.length - start - end
    let inserted = wanted.slice(start, wanted.length - end)
    let at = from + start
    // A marker before the text of a block goes before its own, so that the text keeps that. Moved blocks could show between the two.
    while (
      count === 0 &&
      inserted.endsWith(MARKER) &&
      text.slice(at - 1, at) === MARKER &&
      !index.rare.some(({ name }) => name === PLACE)
    ) {
      inserted = MARKER + inserted.slice(0, -1)
      at -= 1
    }
    const run = (): void => {
      if (count > 0) text.delete(at, count)
      if (inserted !== '') typeAt(index, formats, at, inserted)
      const border = inserted.indexOf(MARKER)
      if (border >= 0) this.#placeBeside(place, at + border, at + inserted.length)
    }
    return { at, count, run }
  }

  #writeFormats(present: readonly StoredBlock[], wanted: readonly Block[], knows: Knows): void {
    const changes: Wanted[] = []
    for (const [i, block] of present.entries()) {
      const shall = wanted[i] as Block
      if (knows(block.type)) changes.push(...headChanges(block, shall))
      changes.push(...runChanges(block, shall.runs).filter((each) => isKnown(each, block, knows)))
    }
    this.#parts.formats.writeAll(changes)
  }

  #writeContainers(
    present: readonly StoredBlock[],
    wanted: readonly Block[],
    others: readonly (StoredBlock | undefined)[],
    replaces: boolean,
  ): void {
    const { index, formats } = this.#parts
    const { containers } = index
    const match = new ContainerMatch(containers)
    match.keep(wanted.flatMap(({ inside }) => inside))
    for (const other of others) match.leave(containers.around(other?.inside))
    // Blocks that are only inserted may stand in the range of any container, and have nothing to do with it.
    if (replaces)
      for (const [i, { inside }] of present.entries())
        match.match(containers.around(inside), (wanted[i] as Block).inside)
    const changes: Wanted[] = []
    for (const [i, { from, to, inside }] of present.entries()) {
      const innermost = match.apply((wanted[i] as Block).inside)
      if (innermost !== inside) changes.push({ name: INSIDE, value: innermost ?? null, from: from - 1, to })
    }
    formats.writeAll(changes)
  }
}

/** Type and attributes are written over the whole block, so that both parts have them if others split it. */
function headChanges(present: StoredBlock, wanted: Block): Wanted[] {
  const [before, after] = [present, wanted].map(({ type, attrs = {} }) => {
    const attributes = Object.entries(attrs).map(([name, value]) => [BLOCK + name, value])
    return { [TYPE]: type === PARAGRAPH ? null : type, ...Object.fromEntries(attributes) } as Record<string, JsonValue>
  }) as [Record<string, JsonValue>, Record<string, JsonValue>]
  return valueChanges(before, after, { from: present.from - 1, to: present.to })
}

function valueChanges(
  before: Readonly<Record<string, JsonValue>>,
  after: Readonly<Record<string, JsonValue>>,
  range: Pick<Wanted, 'from' | 'to'>,
): Wanted[] {
  const names = new Set([...Object.keys(before), ...Object.keys(after)])
  return [...names]
    .filter((name) => !isSameJson(before[name] ?? null, after[name] ?? null))
    .map((name) => ({ name, value: after[name] ?? null, ...range }))
}

/** Compares the formatting of a text, which is the same on both sides. */
function runChanges({ from, runs: present }: StoredBlock, wanted: readonly Run[]): Wanted[] {
  const changes: Wanted[] = []
  const [a, b] = [lengthsOf(present), lengthsOf(wanted)]
  let at = from
  for (let i = 0, k = 0; i < a.length && k < b.length; ) {
    const [old, shall] = [a[i] as Measured, b[k] as Measured]
    const to = Math.min(from + old.end, from + shall.end)
    if (to > at) changes.push(...valueChanges(valuesOf(old.run), valuesOf(shall.run), { from: at, to }))
    if (from + old.end === to) i += 1
    if (from + shall.end === to) k += 1
    at = to
  }
  return changes
}

/** Whether a change of a mark or embed is meant by somebody who knows some types only. */
function isKnown({ name, from }: Wanted, { from: start, runs }: StoredBlock, knows: Knows): boolean {
  if (name !== EMBEDDED) return knows(name.split('/')[0] as string)
  const present = lengthsOf(runs).find(({ end }) => end > from - start)?.run.embed
  return present === undefined || knows(present.type)
}

interface Measured {
  readonly run: Run
  readonly end: number
}

function lengthsOf(runs: readonly Run[]): Measured[] {
  let end = 0
  return runs.map((run) => {
    end += toUnits(run.text).length
    return { run, end }
  })
}

/** An object without attributes is the same as one with none set. */
const valuesOf = ({ marks, embed }: Run): Record<string, JsonValue> =>
  embed === undefined ? marks : { ...marks, [EMBEDDED]: { attrs: {}, ...embed } as JsonValue }
