/** A rich text at one moment, with the ids by which its units are found at another. */
import type { ActorId, PlacedBlock, RichText } from '@joinery/core'
import { FlatText, type Line, range } from './flat-text.ts'

/** Stands for the marker that text in a deleted block does not have. */
const LOOSE = 'before '
/** Stands for the marker of an empty cell that is not stored. */
const UNSTORED = 'unstored'

export class Identified extends FlatText<PlacedBlock> {
  /** One for each unit. */
  readonly ids: readonly string[]
  readonly #units: ReadonlyMap<string, number>

  /**
   * @param rich undefined for a text that does not exist.
   * @param prepended how many blocks were put before the first one. That keeps the id of the start, which it had before.
   */
  constructor(rich: RichText | undefined, prepended = 0) {
    super(rich?.blocks() ?? [])
    const ids = rich === undefined ? [] : idsOf(rich, this)
    const first = this.lines[prepended]?.start
    this.ids = first ? ids.with(0, ids[first] as string).with(first, ids[0] as string) : ids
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

  /** The line here that has a unit of another moment. */
  lineWith(other: Identified, unit: number): Line<PlacedBlock> | undefined {
    const own = this.#units.get(other.ids[unit] as string)
    return own === undefined ? undefined : this.lineAt(own)
  }

  /** The line here in which a line of another moment ends; undefined if nothing is left of that. */
  lineEnding(other: Identified, { start, end }: Line): Line<PlacedBlock> | undefined {
    const last = range(start, end).findLast((unit) => this.lineWith(other, unit) !== undefined)
    return last === undefined ? undefined : this.lineWith(other, last)
  }
}

/** The first block has no marker in the stored text, nor has text that was typed in a deleted block. */
export function idsOf(rich: RichText, { lines }: FlatText<PlacedBlock>): string[] {
  const ends = new Set(lines.map(({ block }) => block.to))
  return lines.flatMap(({ block: { from, to } }) => {
    if (from < 0) return UNSTORED
    const ids = rich.idsAt(from, to)
    const isLoose = from > 0 && ends.has(from) && to > from
    return [from === 0 ? '' : isLoose ? `${LOOSE}${ids[0]}` : (rich.idsAt(from - 1, from)[0] as string)].concat(ids)
  })
}
