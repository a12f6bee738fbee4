/** Plans the moves, insertions, deletions and edits that turn blocks into others, given which block became which. */
import { ascending } from '../diff/order.ts'
import type { TextChange } from '../diff/words.ts'
import { MARKER, unitsOf } from './blocks.ts'
import { type Gap, gapsBetween, type Move, reordering, withMoves } from './gaps.ts'
import { ranksOf } from './order.ts'
import type { StoredBlock } from './stored-blocks.ts'

/** What the author of a write knows about it. A source is an index into the replaced blocks. */
export interface BlockMatch {
  /**
   * The sources of each wanted block: none if it is new, and several after a join. The parts of a split share theirs.
   * Blocks without an entry are matched by their text.
   */
  readonly origins: readonly (readonly number[] | undefined)[]
  /** The sources that keep their place. By default, as many as possible do. */
  readonly staying?: ReadonlySet<number>
  /** Returns the edits of the text of adjacent sources, if they are known. Called before anything is written. */
  changes?(sources: readonly number[], old: string, next: string): readonly TextChange[] | undefined
  /** Returns the id of the container for text that others type in a deleted block, if not the block's own. */
  homeOf?(source: number): string | undefined
}

/** `reorder` is applied first. The block indices in `moves` and `gaps` refer to the resulting order. */
type Plan = readonly [reorder: readonly Move[], moves: readonly Move[], gaps: readonly Gap[]]

/** The blocks `[first, end)` become the wanted blocks `[from, to)`. */
type Stretch = readonly [first: number, end: number, from: number, to: number]

export function planOf(
  present: readonly StoredBlock[],
  wanted: readonly string[],
  match: BlockMatch | undefined,
): Plan {
  const origins = wanted.map((_, i) => match?.origins[i])
  const kept = [...new Set(origins.flatMap((sources) => sources ?? []))]
  const [reorder, order] = reordering(present.length, kept, match?.staying ?? ascending(kept))
  const old = order.map((source) => unitsOf(present[source] as StoredBlock))
  const stretches = stretchesOf(origins, ranksOf(order))
  const between = [...stretches, [old.length, 0, wanted.length] as const].flatMap(([end, , to], i): Gap[] => {
    const [, first = 0, , from = 0] = stretches[i - 1] ?? []
    const texts = wanted.slice(from, to)
    const isNew = from < to && !origins.slice(from, to).includes(undefined)
    const rest = gapsBetween(old.slice(first, end), isNew ? [] : texts, first)
    return isNew ? [{ first: end, end, wanted: texts, isApart: true }, ...rest] : rest
  })
  const [gaps, moves] = origins.includes(undefined) ? withMoves(between, old) : [between, []]
  // Edits come last, so that text appended to a block ends up before the new blocks that follow it.
  const edits = stretches.map(([first, end, from, to]) => ({ first, end, wanted: wanted.slice(from, to) }))
  const moved = new Set(moves.flatMap(([, blocks]) => blocks))
  const complete = (gap: Gap): Gap | Gap[] => {
    const { first, end, wanted } = gap
    const sources = order.slice(first, end)
    if (first === end) return gap
    if (wanted.length > 0)
      return { ...gap, changes: match?.changes?.(sources, old.slice(first, end).join(MARKER), wanted.join(MARKER)) }
    return sources.flatMap((source, i) =>
      moved.has(first + i)
        ? []
        : {
            first: first + i,
            end: first + i + 1,
            wanted,
            home: match && (match.homeOf?.(source) ?? present[source]?.inside ?? ''),
          },
    )
  }
  return [reorder, moves, [...gaps, ...edits].flatMap(complete)]
}

/** Groups the wanted blocks that share sources, together with the blocks between them. */
function stretchesOf(origins: BlockMatch['origins'], ranks: Uint32Array): Stretch[] {
  const stretches: Stretch[] = []
  for (const [i, sources = []] of origins.entries()) {
    for (const source of sources) {
      const rank = ranks[source] as number
      // A source that occurs again joins all the stretches since its first occurrence.
      const joined = stretches.splice(stretches.findLastIndex(([, end, , to]) => end <= rank && to <= i) + 1)
      const [first = rank, , from = i] = joined[0] ?? []
      stretches.push([first, Math.max(rank + 1, joined.at(-1)?.[1] ?? 0), from, i + 1])
    }
  }
  return stretches
}
