/**
 * Diffs the rich text that a client (the author) sent against the text it had read, and applies the result. Preserves
 * concurrent edits and everything that the format omitted: comments, suggestions, attributes and unknown nodes.
 */
import type { Block, RichText } from '@joinery/core'
import { withoutDeletedCells } from './deleted-cells.ts'
import { editsOf } from './edits.ts'
import type { MergedBlock } from './flat-text.ts'
import { writeMerged } from './match.ts'
import { mergedBlocks } from './merged-blocks.ts'
import { Versions } from './versions.ts'
import { changedGrids } from './whole-tables.ts'
import { Wrappers } from './wrappers.ts'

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
  const blocks = repair(withoutDeletedCells(merged, versions, edits, (table) => grids.has(table)))
  writeMerged(target, versions.current, blocks)
}
