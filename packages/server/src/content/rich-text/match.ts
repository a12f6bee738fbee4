/** Tells core's writer which lines and characters the merged blocks come from. */
import type { PlacedBlock, RichText } from '@joinery/core'
import { writeBlocks } from '@joinery/core/internal'
import { ascending, type TextChange } from '@joinery/core/internal/diff'
import { homesOf } from './deleted-cells.ts'
import { type FlatText, type Line, type MergedBlock, NONE } from './flat-text.ts'

/** With more moved lines than this, they are written again. Each move is stored as a format and slows later moves. */
const MOVES_MAX = 1_000

/** Edits `target`, which `current` describes, so that its content equals `blocks`. */
export function writeMerged(target: RichText, current: FlatText<PlacedBlock>, blocks: readonly MergedBlock[]): void {
  const { lines } = current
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
      const offsetOf = offsetsIn(current, sources)
      const kept = written.flatMap(({ units = [] }) => units.map(offsetOf))
      return changesAround(kept.slice(1), old, next)
    },
  })
}

/** Returns a function that finds a unit in the joined text of some lines, or returns `NONE`. */
function offsetsIn(text: FlatText, sources: readonly number[]): (unit: number) => number {
  const shifts = new Map<Line, number>()
  let offset = -1
  for (const source of sources) {
    const line = text.lines[source] as Line
    shifts.set(line, offset - line.start)
    offset += line.end - line.start
  }
  return (unit) => {
    const shift = shifts.get(text.lineAt(unit))
    return shift === undefined ? NONE : unit + shift
  }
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
