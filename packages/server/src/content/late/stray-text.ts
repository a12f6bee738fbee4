/**
 * Finds text from an HTTP request that concurrent edits displaced, either into a block inserted at the same position or
 * into another table column. No client is typing that text, so it can safely be rewritten in the correct place.
 */
import type { Run } from '@joinery/core'
import { emptyCells } from '../rich-text/empty-cells.ts'
import { contentOf, type FlatText, type Line } from '../rich-text/flat-text.ts'
import type { Moments } from './added-lines.ts'

export interface StrayText {
  /** The new text runs for each line of `merged` that loses or gains text. */
  readonly runs: ReadonlyMap<Line, readonly Run[]>
  /** Text whose original block was deleted, keyed by the line that now contains it. */
  readonly homeless: ReadonlyMap<Line, readonly Run[]>
}

export function strayText(moments: Moments): StrayText {
  const { merged } = moments
  const homeOf = homesIn(moments)
  const units = new Map<Line, number[]>()
  const homeless = new Map<Line, Run[]>()
  const unitsOf = (line: Line): number[] => units.get(line) ?? contentOf(line)
  for (const line of merged.lines) {
    const written = contentOf(line).filter((unit) => isOfRequest(unit, moments))
    const home = written[0] === undefined ? line : homeOf(line, written[0])
    if (home === line) continue
    const leaving = new Set(written)
    units.set(
      line,
      unitsOf(line).filter((unit) => !leaving.has(unit)),
    )
    if (home === undefined) homeless.set(line, runsOf(merged, written))
    else units.set(home, unitsOf(home).concat(written))
  }
  return { runs: new Map(Array.from(units, ([line, own]) => [line, runsOf(merged, own)])), homeless }
}

function isOfRequest(unit: number, { base, author, merged, isServer }: Moments): boolean {
  const isUnseen = !author.lineWith(merged, unit) && !base.lineWith(merged, unit)
  return isUnseen && isServer(merged.actorOf(unit))
}

/** Returns a function that maps a character written by a request to the line of `merged` where it belongs. */
function homesIn({ base, author, server, merged }: Moments): (line: Line, unit: number) => Line | undefined {
  const successors = emptyCells(base, author)
  return (line, unit) => {
    const written = server.lineWith(merged, unit)
    const origin = written && base.lineWith(server, written.start)
    if (origin === undefined) return line
    if (successors.has(origin)) {
      const successor = successors.get(origin)
      return successor && merged.lineWith(author, successor.start)
    }
    const isAdded = author.lineWith(merged, line.start) !== undefined && base.lineEnding(merged, line) === undefined
    return isAdded ? merged.lineEnding(base, origin) : line
  }
}

function runsOf(flat: FlatText, units: readonly number[]): Run[] {
  const runs: Run[] = []
  for (const [i, unit] of units.entries()) {
    const run = flat.runAt(unit) as Run
    const before = run === flat.runAt(units[i - 1] ?? -1) ? (runs.pop() as Run).text : ''
    runs.push({ ...run, text: before + flat.text[unit] })
  }
  return runs
}
