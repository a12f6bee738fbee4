/** One user's pending suggestions for marks, block types and containers. */
import type { PlacedBlock } from '../blocks.ts'
import { FORMATTED, STRUCK } from '../names.ts'
import type { Range } from '../runs.ts'
import { covers, suggestedRanges } from '../suggested.ts'
import { cut } from './ranges.ts'
import type { StoredPart, StoredSuggestions, SuggestionValue } from './stored.ts'
import type { SurroundedBlock } from './types.ts'

type IsMeant = (value: SuggestionValue) => boolean

/** Whether a suggestion puts blocks into other containers. */
export const isMove: IsMeant = ({ inside, changes }) => inside !== undefined && changes === undefined

export class OwnFormatting {
  readonly #stored: StoredSuggestions
  readonly #author: SuggestionValue

  constructor(stored: StoredSuggestions, author: SuggestionValue) {
    this.#stored = stored
    this.#author = author
  }

  newId(): string {
    return this.#stored.text.parts.newId()
  }

  /** Returns this user's matching suggestion parts, optionally only those that touch a range. */
  parts(isMeant: IsMeant, range?: Range): StoredPart[] {
    const { index } = this.#stored
    const near = range ? index.formats.over(Math.max(0, range.start), range.end) : index.suggested
    const names = new Set(near.flatMap(({ name }) => (name[0] === FORMATTED ? name : [])))
    if (names.size === 0) return []
    const formats = index.suggested.filter(({ name }) => names.has(name))
    return this.#stored.parts(formats).filter(({ value }) => value.by === this.#author.by && isMeant(value))
  }

  /** Returns the last matching suggestion part that applies to a block. */
  at({ from }: PlacedBlock, isMeant: IsMeant): StoredPart | undefined {
    return this.parts(isMeant, { start: from - 1, end: from }).findLast(({ ranges }) => covers(ranges, from - 1))
  }

  /** Returns the blocks that this user suggests moving to other containers. */
  blocksToMove(): SurroundedBlock[] {
    const { text } = this.#stored
    return this.parts(isMove).flatMap(({ ranges: [range], value: { inside = [] } }) => {
      const at = text.blockAt((range as Range).start + 1)
      return text.slice(at, at + 1).map((block) => ({ block, inside }))
    })
  }

  /** Whether any user has suggested deleting the character at an index. */
  isStruck(unit: number): boolean {
    return covers(suggestedRanges(this.#stored.index.suggested, STRUCK), unit)
  }

  takeBack(range: Range, isMeant: IsMeant): void {
    for (const { name, ranges } of this.parts(isMeant, range)) this.#stored.clear(name, cut(ranges, range))
  }

  /** Adds a formatting change for a range to the suggestion `id`. */
  write(id: string, { start, end }: Range, formatting: Partial<SuggestionValue>): void {
    this.#stored.write(`${FORMATTED}${id}/${this.newId()}`, { ...this.#author, ...formatting }, start, end)
  }
}
