/** Compares stored blocks with those that an editor shows after an edit. */
import { isSameJson, textDifference } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { compareUtf8 } from '../../codec/utf8.ts'
import type { PlacedBlock } from '../blocks.ts'
import { type Block, EMBED, MARKER, type Marks, type NodeHead, toUnits, unitsOf } from '../blocks.ts'
import type { Range } from '../runs.ts'
import type { NamedWrapper } from './containers.ts'
import type { ReplaceOptions } from './types.ts'

/** A block whose containers all have ids. */
export interface NamedBlock extends Block {
  readonly inside: readonly NamedWrapper[]
}

/** The formatting of one code unit; undefined for a block boundary. */
export type Unit = { readonly marks: Marks; readonly embed: NodeHead | undefined } | undefined

/** An existing block that starts in unchanged text, and the index of the corresponding wanted block. */
export interface Pair {
  readonly block: PlacedBlock
  readonly index: number
}

/** The difference between the stored blocks and the editor's blocks. */
export interface Change {
  readonly isText: boolean
  /** The start of the replaced text. */
  readonly from: number
  /** The number of deleted code units. */
  readonly count: number
  readonly units: string
  /** The formatting of each inserted code unit. */
  readonly formats: readonly Unit[]
  /** The index of the editor block in which the replacement starts. */
  readonly at: number
  readonly pairs: readonly Pair[]
  readonly marks: readonly MarkChange[]
}

/** @param replaced a range to treat as replaced even if its text is unchanged. */
export function compare(
  present: readonly PlacedBlock[],
  wanted: readonly Block[],
  { at: hint, knows }: ReplaceOptions,
  replaced?: Range,
): Change {
  const { from } = present[0] as PlacedBlock
  const [old, next] = [present, wanted].map((blocks) => blocks.map(unitsOf).join(MARKER)) as [string, string]
  const [shown, shall] = [formatsOf(present), formatsOf(wanted)]
  const embeds: NodeHead[] = []
  const at = replaced?.start ?? hint
  const { start, end: same } = textDifference(
    withDistinctEmbeds(old, shown, embeds),
    withDistinctEmbeds(next, shall, embeds),
    at === undefined || at < from ? undefined : at - from,
  )
  const end = Math.min(same, old.length - (replaced ? replaced.end - from : 0))
  const [oldEnd, nextEnd] = [old.length - end, next.length - end]
  const [before, behind] = [bordersIn(next.slice(0, start)), bordersIn(next.slice(nextEnd))]
  const pairs = [
    ...present.slice(0, before + 1).map((block, index) => ({ block, index })),
    ...present.slice(present.length - behind).map((block, i) => ({ block, index: wanted.length - behind + i })),
  ]
  const marks = [
    ...markChanges(knows, shown.slice(0, start), shall.slice(0, start), from),
    ...markChanges(knows, shown.slice(oldEnd), shall.slice(nextEnd), from + oldEnd),
  ]
  const [count, units] = [oldEnd - start, next.slice(start, nextEnd)]
  const isText = count > 0 || units !== ''
  return { isText, from: from + start, count, units, formats: shall.slice(start, nextEnd), at: before, pairs, marks }
}

const PRIVATE_USE = 0xe000

/** Maps each distinct embed to its own character, so that a text diff detects changed embeds. */
function withDistinctEmbeds(units: string, formats: readonly Unit[], seen: NodeHead[]): string {
  return units.replaceAll(EMBED, (unit, at: number) => {
    const head = formats[at]?.embed
    if (!head) return unit
    const embed = { attrs: {}, ...head }
    const known = seen.findIndex((each) => isSameJson(each as unknown as JsonValue, embed as JsonValue))
    return String.fromCharCode(PRIVATE_USE + (known < 0 ? seen.push(embed) - 1 : known))
  })
}

export const bordersIn = (units: string): number => units.split(MARKER).length - 1

function formatsOf(blocks: readonly Block[]): Unit[] {
  return blocks.flatMap(({ runs }, i) => [
    ...(i === 0 ? [] : [undefined]),
    ...runs.flatMap(({ text, marks, embed }) => new Array<Unit>(toUnits(text).length).fill({ marks, embed })),
  ])
}

export interface MarkChange {
  readonly from: number
  readonly to: number
  readonly name: string
  readonly was: JsonValue
  readonly value: JsonValue
}

/** Returns the mark changes within unchanged text. */
function markChanges(
  knows: ReplaceOptions['knows'],
  present: readonly Unit[],
  wanted: readonly Unit[],
  position: number,
): MarkChange[] {
  const changes: MarkChange[] = []
  for (let i = 0; i < present.length;) {
    const [old, shall] = [present[i], wanted[i]]
    let end = i + 1
    while (end < present.length && present[end] === old && wanted[end] === shall) end += 1
    if (old && shall) {
      for (const name of new Set([...Object.keys(old.marks), ...Object.keys(shall.marks)])) {
        const [was, value] = [old.marks[name] ?? null, shall.marks[name] ?? null]
        if (!knows(name.split('/')[0] as string) || isSameJson(was, value)) continue
        changes.push({ from: position + i, to: position + end, name, was, value })
      }
    }
    i = end
  }
  return joinChanges(changes)
}

/** Merges identical mark changes in adjacent ranges. */
function joinChanges(changes: readonly MarkChange[]): MarkChange[] {
  const joined: MarkChange[] = []
  for (const change of changes.toSorted((a, b) => compareUtf8(a.name, b.name))) {
    const last = joined.at(-1)
    const continues =
      last &&
      isSameJson([last.name, last.to, last.was, last.value], [change.name, change.from, change.was, change.value])
    if (continues) joined[joined.length - 1] = { ...last, to: change.to }
    else joined.push(change)
  }
  return joined
}
