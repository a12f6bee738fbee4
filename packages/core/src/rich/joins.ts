/**
 * Joining two blocks deletes the second block's start marker. If another user concurrently inserts an image or table
 * before that marker, the block's text would merge into the image or last cell. The editor that made the join then
 * restores the marker. It uses the undo mechanism, so that several editors doing so create no duplicates.
 */
import { revertIn } from '../kernel/lists/sequence-undo.ts'
import type { PlacedBlock } from './blocks.ts'
import { MARKER } from './blocks.ts'
import { RichIndex } from './rich-index.ts'
import type { RichText } from './rich-text.ts'
import { cellsAround } from './tables/grid.ts'

const REMEMBERED_MAX = 200

interface Join {
  /** The ids of the joined block's start marker and last character. */
  readonly marker: string
  readonly last: string
  /** The number of table cells that enclose the joined block. */
  readonly depth: number
}

/** Tracks recent block joins. Every `text` argument must be a `storedView()`. */
export class Joins {
  #joins: Join[] = []
  /** The value of the index's `layout` counter at the last check. */
  #checked = -1

  /** Call this before replacing blocks, and call the returned function afterwards to record any joins. */
  watch(text: RichText, present: readonly PlacedBlock[]): () => void {
    const units = text.parts.text
    const hasMarker = ({ from, to }: PlacedBlock): boolean => from < to && units.slice(from - 1, from) === MARKER
    const candidates = present
      .slice(1)
      .filter(hasMarker)
      .map(({ from, to }) => ({ marker: units.idAt(from - 1), last: units.idAt(to - 1) }))
    return () => {
      for (const { marker, last } of candidates) {
        const block = units.positionOf(marker) === undefined && blockAt(text, units.positionOf(last))
        if (block)
          this.#joins = [...this.#joins.slice(1 - REMEMBERED_MAX), { marker, last, depth: cellsAround(block).length }]
      }
    }
  }

  /** Returns the marker ids of joins that merged text into an image or table, and stops tracking those joins. */
  takeObstructed(text: RichText, isAtom: (type: string) => boolean): string[] {
    const { layout, text: units } = RichIndex.of(text.parts)
    if (layout === this.#checked) return []
    this.#checked = layout
    const obstructed = this.#joins.filter(({ marker, last, depth }) => {
      const end = units.positionOf(last)
      const start = end === undefined ? undefined : units.resolveCursor(`>${marker}`)
      const block = blockAt(text, start)
      return block && start !== block.to && (isAtom(block.type) || cellsAround(block).length > depth)
    })
    this.#joins = this.#joins.filter((join) => !obstructed.includes(join))
    return obstructed.map(({ marker }) => marker)
  }
}

function blockAt(text: RichText, position: number | undefined): PlacedBlock | undefined {
  if (position === undefined) return undefined
  const at = text.blockAt(position)
  return text.slice(at, at + 1)[0]
}

export function restoreMarker(rich: RichText, id: string): void {
  const { text } = rich.parts
  revertIn(text, ['insert', [id, 1, text.resolveCursor(`>${id}`), MARKER]])
}
