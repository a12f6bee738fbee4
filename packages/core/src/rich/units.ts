/** Looks up the code units of a text, including tombstones, by their dots. */
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import type { TextContent } from '../containers/text-content.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { isReproducible } from '../kernel/reproducible.ts'
import { firstWhere } from '../lists.ts'
import { ROOT } from '../sequence/spans.ts'

/** Whether e16ee86a, which has only format 1, can make the same write. Even a block that it misplaces must match. */
export const keepsReleasedBytes = (container: Container): boolean =>
  isReproducible(container) && container[$.place].site.format === 1

/** Returns the packed dot of the code unit at a position. */
export function unitAt(text: TextContent, position: number): number {
  const { actor, counter } = text.units.sequence.idAt(position)
  return packDot(actor, counter)
}

/** Returns the position before or after a code unit, its restored copy or its tombstone; undefined if unknown. */
export function sideOf(text: TextContent, unit: number, isEnd: boolean): number | undefined {
  const { sequence, copies } = text.units
  // Follow only replicated copy links, so that all replicas agree.
  let now = unit
  for (let copy = copies.get(now); copy !== undefined; copy = copies.get(now)) now = copy
  const actor = dotActor(now)
  const counter = dotCounter(now)
  if (!sequence.has(actor, counter)) return undefined
  const position = sequence.positionOf(actor, counter)
  return isEnd && sequence.isVisible(actor, counter) ? position + 1 : position
}

/** Sorts code units into text order. O(runs × log units). */
export function inOrder(text: TextContent, units: readonly number[]): number[] {
  const sorted = [...units].sort((a, b) => a - b)
  const found: number[] = []
  text.units.sequence.forEachRun((actor, counter, count) => {
    const first = packDot(actor, counter)
    let i = firstWhere(sorted.length, (k) => (sorted[k] as number) >= first)
    for (; i < sorted.length && (sorted[i] as number) < first + count; i += 1) found.push(sorted[i] as number)
  })
  return found
}

/** A node on a path to the root of the sequence tree. `side` is the side of the previous node, if there is one. */
interface Step {
  readonly unit: number
  readonly side: 0 | 1 | undefined
}

/** Whether two code units were inserted concurrently at one position, so that only actor ids order them. */
export function areConcurrent(text: TextContent, a: number, b: number): boolean {
  const { sequence } = text.units
  const ways = [a, b].map((unit) => ({ step: { unit, side: undefined } as Step, passed: new Map<number, Step>() }))
  // Walk both paths alternately, because one of them may be long.
  for (let i = 0; ; i = 1 - i) {
    const way = ways[i] as (typeof ways)[0]
    const other = ways[1 - i] as (typeof ways)[0]
    const actor = dotActor(way.step.unit)
    const counter = dotCounter(way.step.unit)
    const first = actor < 0 ? counter : sequence.firstOf(actor, counter)
    const met = other.passed.get(packDot(actor, first))
    if (met) return isBeside(way.step, met)
    way.passed.set(packDot(actor, first), way.step)
    if (actor < 0) continue
    const { parentActor, parentCounter, side } = sequence.placementOf(actor, first)
    way.step = { unit: packDot(parentActor, parentCounter), side }
  }
}

/**
 * Whether two paths to the root meet as siblings. `a` and `b` must be in the same run, in which each code unit is the
 * right child of the previous one.
 */
function isBeside(a: Step, b: Step): boolean {
  if (a.unit === b.unit) return a.side !== undefined && a.side === b.side
  return (a.unit < b.unit ? a : b).side === 1
}

/** Yields the first and last id of each run of tombstones at a position. */
export function* hiddenAt(text: TextContent, position: number): Generator<readonly [number, number]> {
  const { sequence } = text.units
  if (position > 0 && sequence.stretchAt(position - 1) > 1) return
  const { spans, ids } = sequence.inspect().tree
  const before = position > 0 ? unitAt(text, position - 1) : undefined
  const start = before === undefined ? ROOT : ids.floor(dotActor(before), dotCounter(before))
  for (let row = spans.next(start); row !== ROOT && spans.weight(row) === 0; row = spans.next(row)) {
    const first = packDot(spans.actor(row), spans.counter(row))
    yield [first, first + spans.count(row) - 1]
  }
}
