/** Splits text into runs according to the formats that cover it. */
import { isSameJson, isSecondHalf } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import { firstWhere } from '../lists.ts'
import type { Text } from '../types/text.ts'
import { EMBED, fromUnits, type NodeHead, type Run, readEmbed } from './blocks.ts'
import { byAge, type Format, type Value } from './formats.ts'
import { mergeValues } from './merge/values.ts'
import { EMBEDDED, isMark } from './names.ts'

export interface Range {
  readonly start: number
  readonly end: number
}

/** Returns the formats that cover each range or its start marker, oldest first. @param ranges must be sorted. */
export function coveredBy(formats: readonly Format[], ranges: readonly Range[]): Format[][] {
  const covering = ranges.map((): Format[] => [])
  for (const format of formats) {
    const first = firstWhere(ranges.length, (i) => (ranges[i] as Range).end >= format.from)
    for (let i = first; i < ranges.length; i += 1) {
      if ((ranges[i] as Range).start - 1 >= format.to) break
      covering[i]?.push(format)
    }
  }
  for (const found of covering) found.sort(byAge)
  return covering
}

/**
 * Splits the text in `[from, to)` into runs of equal formatting.
 * @param formats sorted oldest first.
 */
export function runsOf(text: Text, from: number, to: number, formats: readonly Format[]): readonly Run[] {
  const inline = formats.filter(
    (format) => format.from < to && format.to > from && (isMark(format.name) || format.name === EMBEDDED),
  )
  const units = text.slice(from, to)
  const borders = new Set([0, units.length])
  for (const format of inline) {
    for (const border of [format.from, format.to]) borders.add(outsidePair(units, border - from))
  }
  const sorted = [...borders].sort((a, b) => a - b)
  const runs: Run[] = []
  const covering = sorted.slice(1).map((): Format[] => [])
  for (const format of inline) {
    const first = firstWhere(covering.length, (i) => from + (sorted[i] as number) >= format.from)
    for (let i = first; i < covering.length && from + (sorted[i] as number) < format.to; i += 1)
      covering[i]?.push(format)
  }
  for (const [i, found] of covering.entries()) {
    for (const run of runsIn(units.slice(sorted[i], sorted[i + 1]), found)) addRun(runs, run)
  }
  return runs
}

/** Clamps an offset to the text, and moves it out of a surrogate pair. */
function outsidePair(units: string, border: number): number {
  const at = Math.max(0, Math.min(border, units.length))
  return isSecondHalf(units, at) ? at - 1 : at
}

/** Splits equally formatted text into text runs and embed runs. */
function runsIn(units: string, formats: readonly Format[]): Run[] {
  const marks: Record<string, JsonValue> = {}
  let embed: NodeHead | undefined
  const values = new Map<string, Value>()
  for (const format of formats) values.set(format.name, mergeValues(values.get(format.name), format))
  for (const { name, value } of values.values()) {
    if (name === EMBEDDED) embed = readEmbed(value)
    else if (value !== null) marks[name] = value
  }
  const parts = (embed ? units.split(/(\uFFFC)/u) : [units]).filter((part) => part !== '')
  return parts.map((text) => (embed && text === EMBED ? { text, marks, embed } : { text: fromUnits(text), marks }))
}

/** Appends a run, merging it into the last one if their formatting is equal. */
export function addRun(runs: Run[], run: Run): void {
  const last = runs.at(-1)
  if (last && !last.embed && !run.embed && isSameJson(last.marks, run.marks)) {
    runs[runs.length - 1] = { text: last.text + run.text, marks: last.marks }
  } else runs.push(run)
}
