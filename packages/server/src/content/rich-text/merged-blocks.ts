/** Builds the blocks that result from applying a request's edits to the current text. */
import { type Block, isSameJson, type Marks, type Run } from '@joinery/core'
import { extendsMark, mergeAttributes, mergeEmbed, mergeHead } from './attributes.ts'
import { isLeaf } from './block-kinds.ts'
import { type Edits, isPassed } from './edits.ts'
import { contentOf, type Line, type MergedBlock, NONE } from './flat-text.ts'
import type { Versions } from './versions.ts'
import { type TableGrids, withWholeTables } from './whole-tables.ts'
import type { Wrappers } from './wrappers.ts'

interface Draft extends Omit<Block, 'runs'> {
  readonly runs: Run[]
  readonly sources: Line[]
  readonly units: number[]
  unchanged: Line | undefined
  /** Whether the block is new, so that its wrappers still have to be mapped to stored ones. */
  readonly isNew: boolean
}

type Head = Omit<Draft, 'sources' | 'units'>

export function mergedBlocks(versions: Versions, wrappers: Wrappers, edits: Edits, grids: TableGrids): MergedBlock[] {
  return new Builder(versions, wrappers, edits).build(grids)
}

class Builder {
  readonly #versions: Versions
  readonly #edits: Edits
  readonly #wrappers: Wrappers
  /** The names of the marks that the client has read or sent. */
  readonly #known: ReadonlySet<string>
  readonly #drafts: Draft[] = []
  readonly #leaders = new Map<Line, number>()
  /** The block to which text is currently appended. */
  #open: Draft | undefined
  /** The last leaf block, such as a horizontal rule, that the request added. */
  #leaf: Draft | undefined
  #last: { readonly key: readonly unknown[]; readonly marks: Marks } | undefined

  constructor(versions: Versions, wrappers: Wrappers, edits: Edits) {
    this.#versions = versions
    this.#edits = edits
    this.#wrappers = wrappers
    const runs = [...versions.shown.lines, ...versions.sent.lines].flatMap(({ block }) => block.runs)
    this.#known = new Set(runs.flatMap(({ marks }) => Object.keys(marks)))
  }

  build(grids: TableGrids): MergedBlock[] {
    this.#insertAfter(NONE)
    for (const line of this.#versions.current.lines) if (!this.#edits.moved.has(line)) this.#addLine(line)
    const drafts = this.#drafts
    const following: Block['inside'][] = []
    for (let i = drafts.length - 1; i >= 0; i -= 1) {
      following[i] = drafts[i]?.isNew ? (following[i + 1] ?? []) : (drafts[i] as Draft).inside
    }
    let before: Block['inside'] = []
    const blocks = drafts.map(({ isNew, ...draft }, i) => {
      before = isNew ? this.#wrappers.added(draft.inside, before, following[i] ?? []) : draft.inside
      return { ...draft, inside: before }
    })
    return withWholeTables(blocks, grids).map((block) => {
      const inside = this.#wrappers.placed(block.inside)
      return inside === block.inside ? block : { ...block, inside, unchanged: undefined }
    })
  }

  #addLine(line: Line): void {
    const { deleted } = this.#edits
    const before = this.#open
    if (!deleted.has(line.start)) this.#begin(this.#storedBlock(line), [line])
    this.#insertAfter(line.start)
    for (const unit of contentOf(line)) {
      if (!deleted.has(unit)) this.#addStored(unit)
      else if (this.#open?.unchanged === line) this.#touch()
      this.#insertAfter(unit)
    }
    if (this.#open?.unchanged === line && isPassed(line, this.#edits.kept)) this.#open = before
  }

  #begin(head: Head, sources: Line[] = []): Draft {
    const draft = { ...head, sources, units: [sources[0]?.start ?? NONE] }
    this.#drafts.push(draft)
    this.#open = draft
    return draft
  }

  #insertAfter(anchor: number): void {
    const { sent, current } = this.#versions
    for (const insertion of this.#edits.inserted.get(anchor) ?? []) {
      if (typeof insertion !== 'number') {
        this.#addLine(insertion)
        this.#touch()
        continue
      }
      const run = sent.runAt(insertion)
      if (run === undefined) {
        const isSplit = current.runAt(anchor + 1) !== undefined
        if (isSplit) this.#touch()
        const line = sent.lineAt(insertion)
        const draft = this.#begin(this.#newBlock(line))
        if (isLeaf(line.block)) this.#leaf = draft
      } else {
        const marks = this.#remembered([run, anchor], () => this.#marksAfter(anchor, run.marks))
        this.#leaveLeaf(anchor)
        this.#add(sent.text[insertion] as string, marks, run.embed)
        this.#touch()
      }
    }
  }

  #touch(): void {
    if (this.#open !== undefined) this.#open.unchanged = undefined
  }

  #storedBlock(line: Line): Head {
    const { block } = line
    const [shown, sent] = this.#linesFor(this.#originOf(line))
    const head = shown && sent ? mergeHead(shown, sent, block) : block
    const [was, wanted] = this.#linesFor(this.#leaderOf(line))
    const inside =
      was && wanted ? this.#wrappers.edited(was.inside, wanted.inside, block.inside) : this.#wrappers.kept(block.inside)
    const unchanged = head === block && inside === block.inside ? line : undefined
    return { type: head.type, attrs: head.attrs ?? {}, inside, runs: [], unchanged, isNew: false }
  }

  /** Maps a line to an index in its `sent` block. A line created by a concurrent split maps to the original block. */
  #originOf(line: Line): number {
    const { kept } = this.#edits
    const text = this.#versions.isAdded(line) ? contentOf(line).find((unit) => kept[unit] !== NONE) : undefined
    return kept[text ?? line.start] as number
  }

  /**
   * Locates the block in `sent` whose wrappers this line inherits. A line added concurrently to the previous line's
   * container uses the block that holds its text. Failing that, it follows the previous line if their types match.
   */
  #leaderOf(line: Line): number {
    const versions = this.#versions
    const origin = this.#originOf(line)
    if (!versions.isAdded(line)) return origin
    const previous = versions.current.lines[line.index - 1]
    if (previous === undefined || previous.block.inside.at(-1)?.ref !== line.block.inside.at(-1)?.ref) return NONE
    if (origin !== NONE || previous.block.type !== line.block.type) return origin
    const leader = this.#leaders.get(previous) ?? this.#leaderOf(previous)
    this.#leaders.set(line, leader)
    return leader
  }

  /** Returns the blocks of `shown` and `sent` that contain the character at this index of `sent`. */
  #linesFor(unit: number): [Block, Block] | [] {
    const { shown, sent } = this.#versions
    return unit === NONE ? [] : [shown.lineAt(this.#versions.sentInShown(unit)).block, sent.lineAt(unit).block]
  }

  /** Creates a block for a sent line. A split-off line inherits its original's hidden attributes and wrappers. */
  #newBlock(line: Line): Head {
    const versions = this.#versions
    const storedAt = (unit: number): number => versions.shownInCurrent(versions.sentInShown(unit))
    const unit = contentOf(line).find((each) => storedAt(each) !== NONE) ?? NONE
    const [shown] = this.#linesFor(unit)
    if (shown === undefined) return { ...line.block, runs: [], unchanged: undefined, isNew: true }
    const { block } = versions.current.lineAt(storedAt(unit))
    const { type, attrs = {} } = mergeHead(shown, line.block, block)
    const inside = this.#wrappers.edited(shown.inside, line.block.inside, block.inside)
    return { type, attrs, inside, runs: [], unchanged: undefined, isNew: false }
  }

  /** Returns the runs of `shown` and `sent` that correspond to an index in `current`. */
  #runsFor(unit: number): [Run | undefined, Run | undefined] {
    const { shown, sent } = this.#versions
    const kept = this.#edits.kept[unit] ?? NONE
    return [shown.runAt(this.#versions.sentInShown(kept)), sent.runAt(kept)]
  }

  #mergedMarks(unit: number): Marks {
    const { marks = {} } = this.#versions.current.runAt(unit) ?? {}
    const [was, wanted] = this.#runsFor(unit)
    return was && wanted ? mergeAttributes(was.marks, wanted.marks, marks) : marks
  }

  #addStored(unit: number): void {
    const { current } = this.#versions
    const run = current.runAt(unit) as Run
    const [was, wanted] = this.#runsFor(unit)
    let { marks, embed } = run
    if (was !== undefined && wanted !== undefined) {
      marks = this.#remembered([wanted, run, was], () => this.#mergedMarks(unit))
      if (embed && was.embed && wanted.embed) embed = mergeEmbed(was.embed, wanted.embed, embed)
    }
    this.#leaveLeaf(unit)
    this.#add(current.text[unit] as string, marks, embed, unit)
    const { sources } = this.#open as Draft
    if (sources.at(-1) !== current.lineAt(unit)) sources.push(current.lineAt(unit))
    const isSame = marks === run.marks && embed === run.embed
    if (!isSame || this.#open?.unchanged !== current.lineAt(unit)) this.#touch()
  }

  /** Starts a new block after an inserted leaf, so that text from concurrently joined blocks stays out of it. */
  #leaveLeaf(unit: number): void {
    if (this.#leaf === undefined || this.#open !== this.#leaf) return
    this.#begin({ ...this.#storedBlock(this.#versions.current.lineAt(Math.max(0, unit))), unchanged: undefined })
  }

  /** Memoizes the last marks, so that consecutive characters share one object and merge into one run. */
  #remembered(key: readonly unknown[], compute: () => Marks): Marks {
    if (!this.#last?.key.every((part, i) => part === key[i])) this.#last = { key, marks: compute() }
    return this.#last.marks
  }

  /** Returns a character's marks as written in the request's format, which may encode URLs differently. */
  #writtenMarks(unit: number): Marks {
    const run = this.#runsFor(unit)[1] ?? this.#versions.shown.runAt(this.#versions.currentInShown(unit))
    return run?.marks ?? {}
  }

  /** Returns the marks for inserted text, including the hidden marks of the replaced or surrounding text. */
  #marksAfter(anchor: number, sent: Marks): Marks {
    const [before, after] = [this.#mergedMarks(anchor), this.#mergedMarks(anchor + 1)]
    const replaces = this.#edits.deleted.has(anchor + 1)
    const hidden = Object.entries(after).filter(
      ([name]) => !this.#known.has(name) && (replaces || Object.hasOwn(before, name)),
    )
    const own = Object.entries(sent).map(([name, value]) => [
      name,
      (isSameJson(this.#writtenMarks(anchor)[name], value) ? before[name] : undefined) ??
        (isSameJson(this.#writtenMarks(anchor + 1)[name], value) ? after[name] : undefined) ??
        [before[name], after[name]].find((full) => extendsMark(full, value)) ??
        value,
    ])
    return Object.fromEntries([...hidden, ...own])
  }

  #add(character: string, marks: Marks, embed: Run['embed'], unit = NONE): void {
    const { runs, units } =
      this.#open ?? this.#begin({ type: 'paragraph', inside: [], runs: [], unchanged: undefined, isNew: true })
    units.push(unit)
    const last = runs.at(-1)
    if (last?.marks === marks && last.embed === undefined && embed === undefined) {
      runs[runs.length - 1] = { text: last.text + character, marks }
    } else runs.push({ text: character, marks, ...(embed && { embed }) })
  }
}
