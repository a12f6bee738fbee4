/** The suggestions in a rich text, to be read, accepted and rejected. */
import type { JsonValue } from '../../codec/json.ts'
import { pushTo } from '../../lists.ts'
import type { NodeHead, Run } from '../blocks.ts'
import { FORMATTED, INSERTED, STRUCK } from '../names.ts'
import { shownOrder } from '../order.ts'
import type { PlacedBlock, RichDocument, RichText } from '../rich-text.ts'
import { addRun, type Range } from '../runs.ts'
import { joinRanges, leaveOut } from '../suggested.ts'
import { toTree } from '../tree.ts'
import { type StoredPart, StoredSuggestions } from './stored.ts'

/** What a suggestion does with a part of the text. */
export interface SuggestedPart {
  readonly kind: 'insertion' | 'deletion' | 'formatting'
  readonly from: number
  readonly to: number
  /** The text of the part; a line break is the border between two blocks. */
  readonly text: string
  /** Of formatting: the name of the mark, and what it shall be; null takes it away. */
  readonly mark?: string
  readonly value?: JsonValue
  /** What the blocks of the part shall be. */
  readonly block?: NodeHead
  /** In which containers they shall stand, the outermost first, such as a list and its item; in none if it is empty. */
  readonly inside?: readonly NodeHead[]
}

/** What one person suggests at one place. */
export interface Suggestion {
  readonly id: string
  readonly by: string
  /** Milliseconds since 1970. */
  readonly atMs: number
  readonly parts: readonly SuggestedPart[]
}

const KINDS = { [INSERTED]: 'insertion', [STRUCK]: 'deletion', [FORMATTED]: 'formatting' } as const

export class Suggestions {
  readonly #stored: StoredSuggestions

  /** Use `suggestions(text)`. @internal */
  constructor(text: RichText) {
    this.#stored = new StoredSuggestions(text)
  }

  /** Those that are neither accepted nor rejected, in the order of the text. */
  get all(): readonly Suggestion[] {
    const found = new Map<string, Suggestion>()
    for (const part of this.#stored.parts()) {
      const { by, atMs } = part.value
      const { parts } = found.get(part.id) ?? { parts: [] }
      found.set(part.id, { id: part.id, by, atMs, parts: [...parts, ...this.#partsOf(part)] })
    }
    return [...found.values()]
  }

  #partsOf({ name, value, ranges }: StoredPart): SuggestedPart[] {
    const { by: _by, atMs: _atMs, ...formatting } = value
    const { text } = this.#stored.text.parts
    return ranges.map(({ start, end }) => {
      const from = Math.max(0, start)
      return { kind: KINDS[name[0] as keyof typeof KINDS], from, to: end, text: text.slice(from, end), ...formatting }
    })
  }

  /** Does what one suggestion says, or all of them. Of a deletion, only the text that is here now is deleted. */
  accept(id?: string): void {
    const parts = this.#select(id)
    for (const { name, ranges } of parts) if (name[0] === INSERTED) this.#stored.keep(name, ranges)
    for (const { name, value } of parts) if (name[0] === FORMATTED) this.#format(name, value)
    this.#delete(this.#select(id), STRUCK)
  }

  /** Leaves the text as it was without one suggestion, or without all of them. */
  reject(id?: string): void {
    const parts = this.#select(id)
    for (const { name, ranges } of parts) if (name[0] !== INSERTED) this.#stored.keep(name, ranges)
    this.#delete(parts, INSERTED)
  }

  #select(id: string | undefined): StoredPart[] {
    return this.#stored.parts().filter((part) => id === undefined || part.id === id)
  }

  #delete(parts: readonly StoredPart[], kind: string): void {
    this.#stored.delete(joinRanges(parts.flatMap(({ name, ranges }) => (name[0] === kind ? ranges : []))))
  }

  #format(name: string, { mark, value = null, block, inside }: StoredPart['value']): void {
    const { text } = this.#stored
    for (const { start, end } of this.#rangesOf(name).reverse()) {
      if (inside !== undefined) this.#stored.putInto({ start, end }, inside)
      if (mark !== undefined) text.mark(start, end, mark, value)
      // A range with a block begins with the border before it.
      if (block !== undefined) text.setBlocks(Math.min(start + 1, end), end, block)
    }
    // A block that was deleted, and that somebody has written in, has got its border back: that moves what is behind.
    this.#stored.clear(name, this.#rangesOf(name))
  }

  #rangesOf(name: string): Range[] {
    return this.#stored.parts().flatMap((part) => (part.name === name ? part.ranges : []))
  }

  /** The text as if all suggestions were accepted. `toJSON` of the text is as if they were rejected. */
  toJSON(): RichDocument {
    const { text } = this.#stored
    const parts = this.#stored.parts()
    const struck = joinRanges(parts.flatMap(({ name, ranges }) => (name[0] === STRUCK ? ranges : [])))
    const formatted = parts.filter(({ name }) => name[0] === FORMATTED)
    const blocks = text
      .blocks()
      .map((block) => formatted.reduce((changed, part) => this.#formatted(changed, part), block))
    return { type: 'doc', content: toTree(leaveOut(text.parts.text, this.#inOrder(blocks), struck)) }
  }

  /** Blocks in the order in which they would show in the containers that they have now. */
  #inOrder(blocks: readonly PlacedBlock[]): readonly PlacedBlock[] {
    const { index } = this.#stored
    const byLine = new Map<number, PlacedBlock[]>()
    for (const block of blocks) pushTo(byLine, index.lines.at(block.from).index, block)
    const order = shownOrder(index, (line) => byLine.get(line)?.[0]?.inside ?? [])
    return (order ?? Array.from(index.lines.all.keys())).flatMap((line) => byLine.get(line) ?? [])
  }

  /** A block as it would be with some formatting. */
  #formatted(
    block: PlacedBlock,
    { value: { mark, value = null, block: head, inside }, ranges }: StoredPart,
  ): PlacedBlock {
    let changed = block
    for (const { start, end } of ranges) {
      const hasBorder = start < block.from && end >= block.from
      if (head !== undefined && hasBorder) changed = { ...changed, attrs: {}, ...head }
      if (inside !== undefined && hasBorder) changed = { ...changed, inside: this.#stored.pathOf(inside) }
      if (mark !== undefined && start < block.to && end > block.from) {
        changed = { ...changed, runs: markRuns(changed, { start, end }, mark, value) }
      }
    }
    return changed
  }
}

function markRuns(
  { from, runs }: Pick<PlacedBlock, 'from' | 'runs'>,
  range: Range,
  mark: string,
  value: JsonValue,
): Run[] {
  const changed: Run[] = []
  let at = from
  for (const run of runs) {
    const [start, end] = [range.start, range.end].map((border) => Math.min(Math.max(border - at, 0), run.text.length))
    const { [mark]: _before, ...others } = run.marks
    const marks = value === null ? others : { ...others, [mark]: value }
    for (const [text, own] of [
      [run.text.slice(0, start), run.marks],
      [run.text.slice(start, end), marks],
      [run.text.slice(end), run.marks],
    ] as const) {
      if (text !== '') addRun(changed, { ...run, text, marks: own })
    }
    at += run.text.length
  }
  return changed
}
