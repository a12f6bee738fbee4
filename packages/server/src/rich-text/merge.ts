/**
 * Diffs the rich text that a client (the author) sent against the text it had read, and applies the result. Preserves
 * concurrent edits and everything that the format omitted: comments, suggestions, attributes and unknown nodes.
 */
import type { Block, RichText } from '@joinery/core'
import { withoutDeletedCells } from './deleted-cells.ts'
import { type Edits, editsOf } from './edits.ts'
import { contentOf, type Line, type MergedBlock } from './flat-text.ts'
import { mergedBlocks } from './merged-blocks.ts'
import { Versions } from './versions.ts'
import { changedGrids } from './whole-tables.ts'
import { Wrappers } from './wrappers.ts'
import { rewrite, withFewMoves } from './write-blocks.ts'

export interface Revision {
  /** The text that the author read; undefined if there was none yet. */
  readonly base: RichText | undefined
  /** The blocks of `base` after a round trip through the request's format. */
  readonly shown: readonly Block[]
  readonly sent: readonly Block[]
  /** Adjusts the merged blocks to satisfy an editor's schema. */
  readonly repair?: (blocks: readonly MergedBlock[]) => readonly MergedBlock[]
}

export function mergeInto(target: RichText, { base, shown, sent, repair = (blocks) => blocks }: Revision): void {
  const versions = new Versions(base, shown, sent, target)
  const wrappers = new Wrappers(versions)
  const edits = editsOf(versions, wrappers)
  const grids = changedGrids(versions, wrappers)
  const merged = mergedBlocks(versions, wrappers, edits, grids)
  const blocks = withFewMoves(repair(withoutDeletedCells(merged, versions, edits, (table) => grids.has(table))))
  rewrite(target, versions.current.lines, blocks, (order) => typeEdits(target, order, versions, edits))
}

/** Applies the edits within blocks individually, since `replace` would also rewrite the text between them. */
function typeEdits(target: RichText, lines: readonly Line[], { sent }: Versions, { deleted, inserted }: Edits): void {
  const isGone = (line: Line): boolean => deleted.has(line.start) && contentOf(line).every((unit) => deleted.has(unit))
  // Work backwards, so that earlier positions stay valid.
  const placed = target.blocks().map(({ from }, i) => ({ from, line: lines[i] as Line }))
  for (const { from, line } of placed.sort((a, b) => a.from - b.from).reverse()) {
    if (isGone(line)) continue
    let count = 0
    for (let unit = line.end - 1; unit >= line.start; unit -= 1) {
      if (unit > line.start && deleted.has(unit)) {
        count += 1
        continue
      }
      const position = from + unit - line.start
      if (count > 0) target.delete(position, count)
      count = 0
      const insertions = inserted.get(unit) ?? []
      const end = insertions.findIndex((each) => typeof each !== 'number' || sent.runAt(each) === undefined)
      const text = (end < 0 ? insertions : insertions.slice(0, end)).map((each) => sent.text[each as number]).join('')
      // Use U+2028 for line breaks, because a line feed would start a new block.
      if (text !== '') target.insert(position, text.replaceAll('\n', '\u2028'))
    }
  }
}
