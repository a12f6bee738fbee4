/** Tells core's writer which block became which. Text alone cannot show which of several equal cells is new. */
import type { Block } from '@joinery/core'
import { type BlockMatch, unitsOf } from '@joinery/core/internal'
import { ascending } from '@joinery/core/internal/diff'

/** A block's index before (`former`) and after (`wanted`) an edit. */
export interface Kept {
  readonly former: number
  readonly wanted: number
  readonly isMoved: boolean
  readonly isInCell: boolean
}

export interface Lineage {
  /** The blocks that were neither split nor joined. */
  readonly kept: readonly Kept[]
  /** The indices of new blocks, each with whether it needs its own line, as images and cells do. */
  readonly added: ReadonlyMap<number, boolean>
  /** Maps a new block to the old one whose trailing text moved into it. Empty blocks may replace the old one. */
  readonly pulled: ReadonlyMap<number, number>
}

/** Matches the blocks that are unchanged or stayed in their cells, and new images and cells. Core diffs the rest. */
export function matchOf(
  { kept, added, pulled }: Lineage,
  present: readonly Block[],
  wanted: readonly Block[],
): BlockMatch {
  const next = wanted.map(unitsOf)
  const same = kept.filter((each) => each.isInCell || unitsOf(present[each.former] as Block) === next[each.wanted])
  const staying = ascending(same.flatMap(({ former, isMoved }) => (isMoved ? [] : former)))
  const taken = new Set([present.length, ...same.map(({ former }) => former)])
  const origins = new Array<number[] | undefined>(wanted.length)
  for (const each of same) origins[each.wanted] = [each.former]
  for (const [i, previous] of [{ former: -1, wanted: -1 }, ...same].entries()) {
    const [from, to] = [previous.wanted + 1, same[i]?.wanted ?? wanted.length]
    const texts = next.slice(from, to)
    const replaced: number[] = []
    for (let source = previous.former + 1; !taken.has(source); source += 1) replaced.push(source)
    const needsLine = texts.map((_, k) => added.get(from + k))
    const isApart = texts.some(Boolean) ? replaced.length === 0 && !needsLine.includes(false) : needsLine.includes(true)
    const joined = texts.findIndex((_, k) => pulled.get(from + k) === (replaced.at(-1) ?? -1)) + 1
    if (isApart && !needsLine.includes(undefined)) origins.fill([], from, to)
    else if (joined > 0 && joined < texts.length && staying.size >= same.length) {
      origins.fill(replaced, from, from + joined)
      for (const source of replaced) staying.add(source)
    }
  }
  const reused = new Set(
    wanted.flatMap(({ inside }, i) => (origins[i]?.length === 0 ? inside.map(({ ref }) => ref) : [])),
  )
  return { origins, staying, homeOf: (source) => displacedHome(present[source] as Block, reused) }
}

/** Text that others type in a removed block appears outside its BlockNote container, if a new block reuses that. */
function displacedHome({ inside }: Block, reused: ReadonlySet<unknown>): string | undefined {
  const own = inside.at(-1)
  return own?.type === 'blockContainer' && reused.has(own.ref) ? `${inside.at(-2)?.ref ?? ''}` : undefined
}
