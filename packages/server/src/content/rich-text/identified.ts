/** A snapshot of a rich text with character ids, for finding the same characters in another version. */
import type { ActorId, PlacedBlock, RichText } from '@joinery/core'
import { FlatText, type Line, range } from './flat-text.ts'

/** Text typed in a deleted block has no stored block marker, so it gets a virtual one with this id prefix. */
const LOOSE = 'before '
/** The id of the virtual marker for an empty cell that is not stored. */
const UNSTORED = 'unstored'

export class Identified extends FlatText<PlacedBlock> {
  /** The id of each character and block marker. */
  readonly ids: readonly string[]
  readonly #units: ReadonlyMap<string, number>

  /** @param rich undefined for a text that does not exist. */
  constructor(rich: RichText | undefined) {
    super(rich?.blocks() ?? [])
    this.ids = rich === undefined ? [] : idsOf(rich, this)
    this.#units = new Map(this.ids.map((id, unit) => [id, unit]))
  }

  /** Whether a line is text that was typed in a deleted block. */
  isLoose({ start }: Line): boolean {
    return (this.ids[start] as string).startsWith(LOOSE)
  }

  actorOf(unit: number): ActorId {
    const id = this.ids[unit] as string
    return id.slice(id.indexOf('@') + 1) as ActorId
  }

  /** Returns the line of this version that contains the character at index `unit` of `other`. */
  lineWith(other: Identified, unit: number): Line<PlacedBlock> | undefined {
    const own = this.#units.get(other.ids[unit] as string)
    return own === undefined ? undefined : this.lineAt(own)
  }

  /** Returns the line that contains the last surviving character of a line of `other`, if any. */
  lineEnding(other: Identified, { start, end }: Line): Line<PlacedBlock> | undefined {
    const last = range(start, end).findLast((unit) => this.lineWith(other, unit) !== undefined)
    return last === undefined ? undefined : this.lineWith(other, last)
  }
}

/** Returns the id of each character and marker. The first block and text in deleted blocks get virtual markers. */
export function idsOf(rich: RichText, { lines }: FlatText<PlacedBlock>): string[] {
  const ends = new Set(lines.map(({ block }) => block.to))
  return lines.flatMap(({ block: { from, to } }) => {
    if (from < 0) return UNSTORED
    const ids = rich.idsAt(from, to)
    const isLoose = from > 0 && ends.has(from) && to > from
    return [from === 0 ? '' : isLoose ? `${LOOSE}${ids[0]}` : (rich.idsAt(from - 1, from)[0] as string)].concat(ids)
  })
}
