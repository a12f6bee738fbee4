/**
 * A word that replaces another is written between two hidden spaces, called separators. One of them shows if a merge
 * puts the word directly beside another. Tombstones identify separators and hold their state, in shapes that ordinary
 * insertions never produce: see docs/protocol/format-3.md.
 */
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import type { Decoder, Encoder } from '../kernel/codec.ts'
import { SELF, type Site } from '../kernel/site.ts'
import { dotCounterMax } from '../limits.ts'
import type { Sequence } from '../sequence/sequence.ts'
import { CHILDREN, LEFT, ROOT } from '../sequence/spans.ts'

/** The states of a separator, as the largest number of its left children that one actor has written. */
export const AUTOMATIC = 2
export const PINNED = 3
export const REMOVED = 4

/** Maps each separator to the other one of its pair, unless it is single. */
export type Pairs = Map<number, number | undefined>

function leftChildren(sequence: Sequence, unit: number): number[] {
  const { tree } = sequence.inspect()
  const idOf = (row: number): number => packDot(tree.spans.actor(row), tree.spans.counter(row))
  const row = tree.ids.floor(dotActor(unit), dotCounter(unit))
  return idOf(row) === unit ? tree.children(row, LEFT).map(idOf) : []
}

const countOf = (units: readonly number[], actor: number): number =>
  units.filter((unit) => dotActor(unit) === actor).length

/** Tells whether a unit is a single separator, or the closing one of a pair. The opening one has the next id. */
export function kindOf(sequence: Sequence, unit: number): 'closing' | 'single' | undefined {
  const children = leftChildren(sequence, unit)
  if (!children.includes(unit + 1)) return undefined
  if (children.includes(unit + 2)) return 'closing'
  return children.includes(unit + 3) ? 'single' : undefined
}

/** What a pair has replaced. */
export interface Link {
  /** The first unit of the replaced text. */
  readonly replaced: number
  /** Whether that was a part of a word. Such a pair has no spaces. */
  readonly isInWord: boolean
}

/** Up to this distance from the pair's parent, a link fits into the byte that holds the length of a run. */
const NEAR_MAX = 60

function parentOf(sequence: Sequence, unit: number): number {
  const { parentActor, parentCounter } = sequence.placementOf(dotActor(unit), dotCounter(unit))
  return packDot(parentActor, parentCounter)
}

/** Makes a new deleted id the closing separator of a pair. */
export function addPairTo(site: Site, sequence: Sequence, closing: number, link: Link | undefined): void {
  const distance = link ? parentOf(sequence, closing) - link.replaced : -1
  const isNear = distance >= 0 && distance <= NEAR_MAX
  const inWord = link?.isInWord ? 1 : 0
  addChild(site, sequence, closing, 1)
  addChild(site, sequence, closing, isNear ? 2 + 2 * distance + inWord : 1)
  if (link && !isNear) addChild(site, sequence, link.replaced, 1 + inWord)
}

export function linkOf(sequence: Sequence, closing: number): Link | undefined {
  const { spans, ids } = sequence.inspect().tree
  const [actor, counter] = [dotActor(closing), dotCounter(closing)]
  const near = spans.count(ids.floor(actor, counter + 2)) - 2
  if (near >= 0) return { replaced: parentOf(sequence, closing) - (near >>> 1), isInWord: near % 2 === 1 }
  if (!sequence.has(actor, counter + 3) || sequence.placementOf(actor, counter + 3).side !== LEFT) return undefined
  const replaced = parentOf(sequence, closing + 3)
  const isOwn = replaced >= closing && replaced <= closing + 2
  return isOwn ? undefined : { replaced, isInWord: sequence.hasAll(actor, counter + 3, 2) }
}

/** Begins the state of a text that covers a replacement. As a sequence, these bytes would be invalid. */
const COVERING = [1, 0, 0]

export function writeCovering({ writer }: Encoder): void {
  for (const byte of COVERING) writer.byte(byte)
}

/** Skips those bytes, and returns whether they were there. */
export function skipCovering({ reader, context, format }: Decoder): boolean {
  const covers = !!context && format > 1 && COVERING.every((byte, i) => reader.bytes[reader.at + i] === byte)
  if (covers) reader.skip(COVERING.length)
  return covers
}

/** Returns the latest id of the local actor in a sequence, if it has any. */
export function lastOwnId(sequence: Sequence): number | undefined {
  const { spans, ids } = sequence.inspect().tree
  const row = ids.floor(SELF, dotCounterMax)
  return spans.actor(row) === SELF ? spans.counter(row) + spans.count(row) - 1 : undefined
}

/** Returns the units with several left children, which include all closing and single separators. O(runs). */
export function candidatesIn(sequence: Sequence): number[] {
  const { spans } = sequence.inspect().tree
  const units: number[] = []
  for (let row = spans.next(ROOT); row !== ROOT; row = spans.next(row))
    if ((spans.cells[row + CHILDREN + LEFT] as number) < 0) units.push(packDot(spans.actor(row), spans.counter(row)))
  return units
}

function stateOf(sequence: Sequence, separator: number): number {
  const children = leftChildren(sequence, separator)
  return children.reduce((state, child) => Math.max(state, countOf(children, dotActor(child))), AUTOMATIC)
}

/** Gives a unit a left child: a run of `count` deleted ids. */
export function addChild(site: Site, sequence: Sequence, unit: number, count: number): void {
  const placement = { parentActor: dotActor(unit), parentCounter: dotCounter(unit), side: LEFT } as const
  sequence.integrate(SELF, site.dots(count), count, placement, true)
}

export function raiseState(site: Site, sequence: Sequence, separator: number, state: number): void {
  for (let count = countOf(leftChildren(sequence, separator), SELF); count < state; count += 1)
    addChild(site, sequence, separator, 1)
}

/** Returns the separators between a visible unit, or the start of the text, and the next visible unit that is none. */
export function separatorsAfter(pairs: Pairs, sequence: Sequence, unit: number | undefined): number[] {
  const { spans, ids } = sequence.inspect().tree
  const start = unit === undefined ? ROOT : ids.floor(dotActor(unit), dotCounter(unit))
  const found: number[] = []
  if (unit !== undefined && spans.holds(start, dotActor(unit), dotCounter(unit) + 1)) return found
  for (let row = spans.next(start); row !== ROOT; row = spans.next(row)) {
    const id = packDot(spans.actor(row), spans.counter(row))
    if (pairs.has(id)) found.push(id)
    else if (spans.weight(row) > 0) break
  }
  return found
}

/** Returns those of some adjacent separators that must show. A pair that encloses no text has nothing to separate. */
export function shownAmong(
  pairs: Pairs,
  sequence: Sequence,
  { separators, isInWord }: { readonly separators: readonly number[]; readonly isInWord: boolean },
): number[] {
  const pinned = separators.filter((each) => stateOf(sequence, each) === PINNED)
  if (pinned.length > 0 || !isInWord) return pinned
  const here = new Set<number | undefined>(separators)
  return separators.filter((each) => !here.has(pairs.get(each)) && stateOf(sequence, each) === AUTOMATIC).slice(0, 1)
}
