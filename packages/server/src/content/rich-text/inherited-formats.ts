/** Chooses marks and block types for plain text that replaces formatted text. */
import type { Block, Marks, NodeHead, PlacedBlock, Run } from '@joinery/core'
import { sliceRuns } from '@joinery/core/internal'
import { commonRanges } from '@joinery/core/internal/diff'
import { refuse } from '../records/context.ts'

/** Replaces `deleted`, which starts at position `from`, with `inserted`. */
export interface Edit {
  readonly from: number
  readonly deleted: string
  readonly inserted: string
}

/** Returns the blocks after an edit that adds or removes line breaks. All blocks must be in one container. */
export function editedBlocks(blocks: readonly PlacedBlock[], edit: Edit): Block[] {
  const [first, last] = [blocks[0], blocks.at(-1)] as [PlacedBlock, PlacedBlock]
  if (first.inside.at(-1)?.type === 'blockContainer') refuse('OP_INVALID', 'a BlockNote block cannot be split')
  const lines: Run[][] = [sliceRuns(first.runs, 0, edit.from - first.from)]
  for (const [piece, all = {}] of formattedPieces(blocks, edit)) {
    const marks = Object.fromEntries(Object.entries(all).filter(([, value]) => value !== null))
    for (const [i, text] of piece.split('\n').entries()) {
      if (i > 0) lines.push([])
      if (text !== '') lines.at(-1)?.push({ text, marks })
    }
  }
  const restAt = edit.from + edit.deleted.length - last.from
  const isLastIntact = restAt === 0 && lines.at(-1)?.length === 0
  const keepsLast = isLastIntact || (blocks.length > 1 && lines.length > 1)
  lines.at(-1)?.push(...sliceRuns(last.runs, restAt))
  const added: NodeHead = first.type === 'heading' ? { type: 'paragraph' } : first
  const heads = keepsLast ? blocks.slice(0, -1) : blocks
  return lines.map((runs, i) => {
    const { type, attrs } = keepsLast && i === lines.length - 1 ? last : (heads[i] ?? added)
    return { type, ...(attrs && { attrs }), inside: first.inside, runs }
  })
}

/** Splits the new text by formatting. Retained text keeps its marks, and new text takes those of what it replaces. */
export function formattedPieces(blocks: readonly PlacedBlock[], { from, deleted, inserted }: Edit): [string, Marks?][] {
  if (deleted === '') return [[inserted]]
  const marks = marksByPosition(blocks).slice(from - (blocks[0] as PlacedBlock).from)
  const pieces: [string, Marks][] = []
  const append = (text: string, source: number): void => {
    const last = pieces.at(-1)
    if (last !== undefined && last[1] === marks[source]) last[0] += text
    else if (text !== '') pieces.push([text, marks[source] as Marks])
  }
  let [read, written] = [0, 0]
  for (const match of commonRanges(deleted, inserted)) {
    append(inserted.slice(written, match.to), match.from > read ? read : Math.max(0, read - 1))
    for (let i = 0; i < match.length; i += 1) append(inserted.charAt(match.to + i), match.from + i)
    read = match.from + match.length
    written = match.to + match.length
  }
  return pieces
}

/** Returns the marks of each position in the blocks. Absent marks are null, which stops them from being inherited. */
function marksByPosition(blocks: readonly PlacedBlock[]): Marks[] {
  const names = blocks.flatMap(({ runs }) => runs.flatMap(({ marks }) => Object.keys(marks)))
  const none: Marks = Object.fromEntries(names.map((name) => [name, null]))
  return blocks.flatMap(({ runs }) => [
    ...runs.flatMap(({ text, marks }) => new Array<Marks>(text.length).fill({ ...none, ...marks })),
    none,
  ])
}
