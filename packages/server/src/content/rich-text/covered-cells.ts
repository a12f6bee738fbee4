/** Markdown pads merged cells with empty cells. These are not stored, so they are removed before merging. */
import type { Block, RichNode } from '@joinery/core'
import { alignStructure } from './align-structure.ts'
import { FlatText, NONE } from './flat-text.ts'

const isCell = (type = ''): boolean => /^table_?(?:cell|header)$/i.test(type)

const cellsIn = (blocks: readonly Block[]): number[] =>
  blocks.flatMap(({ inside }, i) => (isCell(inside.at(-1)?.type) ? i : []))

export function hasMergedCells({ attrs, content = [] }: RichNode): boolean {
  return Number(attrs?.colspan) > 1 || Number(attrs?.rowspan) > 1 || content.some(hasMergedCells)
}

/** Returns a copy with text in every cell, so that only padding cells are empty after rendering. */
export function withFilledCells<N extends RichNode>(node: N): N {
  if (isCell(node.type)) return { ...node, content: [{ type: 'paragraph', content: [{ type: 'text', text: 'x' }] }] }
  return node.content ? { ...node, content: node.content.map(withFilledCells) } : node
}

interface Edited {
  readonly shown: readonly Block[]
  readonly sent: readonly Block[]
}

/** Removes padding cells, unless the request adds text to them. `filled` is `shown` with text in all real cells. */
export function withoutCoveredCells({ shown, sent }: Edited, filled: readonly Block[]): Edited {
  const isCovered = filled.map(({ runs, inside }) => runs.length === 0 && isCell(inside.at(-1)?.type))
  const [before, after] = [new FlatText(shown), new FlatText(sent)]
  const covered = new Set(before.lines.filter((_, i) => isCovered[i]).map(({ start }) => start))
  const { origins } = alignStructure(before, after, { keepsSpace: () => false })
  // A row whose only text was replaced cannot be aligned. If the cell count is unchanged, match by position.
  const [old, next] = [cellsIn(shown), cellsIn(sent)]
  const byPlace = new Set(old.length === next.length ? next.filter((_, cell) => isCovered[old[cell] as number]) : [])
  const wasCovered = after.lines.map(({ start }, i) =>
    origins[start] === NONE ? byPlace.has(i) : covered.has(origins[start] as number),
  )
  return {
    shown: shown.filter((_, i) => !isCovered[i]),
    sent: sent.filter(({ runs }, i) => runs.length > 0 || !wasCovered[i]),
  }
}
