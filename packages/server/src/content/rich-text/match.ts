/** Tells core's writer which lines and characters the merged blocks come from. */
import type { PlacedBlock, RichText } from '@joinery/core'
import { writeBlocks } from '@joinery/core/internal'
import { ascending, type TextChange } from '@joinery/core/internal/diff'
import { homesOf } from './deleted-cells.ts'
import { type Line, type MergedBlock, NONE, range } from './flat-text.ts'

/** With more moved lines than this, they are written again. Each move is stored as a format and slows later moves. */
const MOVES_MAX = 1_000

/** Edits `target`, which consists of `lines`, so that its content equals `blocks`. */
export function writeMerged(
  target: RichText,
  lines: readonly Line<PlacedBlock>[],
  blocks: readonly MergedBlock[],
): void {
  if (blocks.length === lines.length && blocks.every(({ unchanged }, i) => unchanged === lines[i])) return
  const firsts = new Map(
    blocks.flatMap(({ sources }, at) => sources.map(({ index }) => [index, at] as const)).reverse(),
  )
  const homes = homesOf(lines, blocks)
  writeBlocks(target, blocks, {
    // An empty text has one block, which must become the first of the new ones.
    origins: target.length === 0 ? [] : originsOf(blocks),
    homeOf: (source) => homes.get(lines[source] as Line),
    changes(sources, old, next) {
      const first = firsts.get(sources[0] as number) ?? 0
      const written = blocks.slice(first, first + next.split('\n').length)
      if (target.length === 0 || written.some(({ units, unchanged }) => !units || (unchanged && old === next)))
        return undefined
      const stored = sources.map((source) => lines[source] as Line).flatMap(({ start, end }) => range(start, end))
      const offsets = new Map(stored.map((unit, i) => [unit, i - 1]))
      const kept = written.flatMap(({ units = [] }) => units.map((unit) => offsets.get(unit) ?? NONE))
      return changesAround(kept.slice(1), old, next)
    },
  })
}

function originsOf(blocks: readonly MergedBlock[]): number[][] {
  const origins = blocks.map(({ sources }) => sources.map(({ index }) => index))
  const kept = [...new Set(origins.flat())]
  const staying = ascending(kept)
  return kept.length - staying.size > MOVES_MAX ? origins.map((own) => own.filter((i) => staying.has(i))) : origins
}

/** @param kept the offset in `old` of each character of `next`, or `NONE`. */
function changesAround(kept: readonly number[], old: string, next: string): TextChange[] {
  const changes: TextChange[] = []
  let [at, from] = [0, 0]
  for (let to = 0; to <= next.length; to += 1) {
    const offset = to < next.length ? (kept[to] ?? NONE) : old.length
    if (offset < at || old[offset] !== next[to]) continue
    if (offset > at || to > from) changes.push({ at, count: offset - at, inserted: next.slice(from, to) })
    ;[at, from] = [offset + 1, to + 1]
  }
  return changes
}
