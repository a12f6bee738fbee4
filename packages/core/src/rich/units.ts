/** Units of a text by their dots, deleted ones included. */
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import { isReservedActor } from '../causality/reserved-actors.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { SELF } from '../kernel/site.ts'
import { firstWhere } from '../search.ts'
import { ROOT } from '../sequence/spans.ts'
import type { Text } from '../types/text.ts'

/** Whether a seed or migration is being written. Those are named by their bytes, which all releases must agree on. */
export const isReproducible = (container: Container): boolean =>
  isReservedActor(container[$.place].site.actors.id(SELF))

/** The unit at a position. */
export function unitAt(text: Text, position: number): number {
  const { actor, counter } = text.units.sequence.idAt(position)
  return packDot(actor, counter)
}

/** Where a unit or its copy begins or ends, or where it was; undefined for an unknown one. */
export function sideOf(text: Text, unit: number, isEnd: boolean): number | undefined {
  const { sequence, copies } = text.units
  // Only copies that all replicas know.
  let now = unit
  for (let copy = copies.get(now); copy !== undefined; copy = copies.get(now)) now = copy
  const [actor, counter] = [dotActor(now), dotCounter(now)]
  if (!sequence.has(actor, counter)) return undefined
  const position = sequence.positionOf(actor, counter)
  return isEnd && sequence.isVisible(actor, counter) ? position + 1 : position
}

/** Sorts units as they stand in the text. O(runs × log units). */
export function inOrder(text: Text, units: readonly number[]): number[] {
  const sorted = [...units].sort((a, b) => a - b)
  const found: number[] = []
  text.units.sequence.forEachRun((actor, counter, count) => {
    const first = packDot(actor, counter)
    let i = firstWhere(sorted.length, (k) => (sorted[k] as number) >= first)
    for (; i < sorted.length && (sorted[i] as number) < first + count; i += 1) found.push(sorted[i] as number)
  })
  return found
}

/** A unit on the way up the tree of a sequence, and the side from which the way came; undefined where it began. */
interface Step {
  readonly unit: number
  readonly side: 0 | 1 | undefined
}

/** Whether two units were inserted at one place at the same time, so that only the ids of their authors say which one is first. */
export function areConcurrent(text: Text, a: number, b: number): boolean {
  const { sequence } = text.units
  const ways = [a, b].map((unit) => ({ step: { unit, side: undefined } as Step, passed: new Map<number, Step>() }))
  // In turns, as one of the ways to the root may be long.
  for (let i = 0; ; i = 1 - i) {
    const [way, other] = [ways[i] as (typeof ways)[0], ways[1 - i] as (typeof ways)[0]]
    const [actor, counter] = [dotActor(way.step.unit), dotCounter(way.step.unit)]
    const first = actor < 0 ? counter : sequence.firstOf(actor, counter)
    const met = other.passed.get(packDot(actor, first))
    if (met) return isBeside(way.step, met)
    way.passed.set(packDot(actor, first), way.step)
    if (actor < 0) continue
    const { parentActor, parentCounter, side } = sequence.placementOf(actor, first)
    way.step = { unit: packDot(parentActor, parentCounter), side }
  }
}

/** @param a and b are in a row of units, each the right child of the one before. */
function isBeside(a: Step, b: Step): boolean {
  if (a.unit === b.unit) return a.side !== undefined && a.side === b.side
  return (a.unit < b.unit ? a : b).side === 1
}

/** How many runs of one author are searched for the text of another. */
const RUNS_MAX = 20

/** Where one author's text from a position on ends, if text follows that another inserted there concurrently. */
export function concurrentTextBehind(text: Text, position: number): number | undefined {
  const first = unitAt(text, position)
  for (let at = position, runs = 0; at < text.length && runs < RUNS_MAX; runs += 1) {
    const unit = unitAt(text, at)
    if (dotActor(unit) !== dotActor(first)) return areSiblings(text, first, unit) ? at : undefined
    at += text.units.sequence.stretchAt(at)
  }
  return undefined
}

function areSiblings({ units: { sequence } }: Text, ...units: [number, number]): boolean {
  const [a, b] = units.map((unit) => sequence.placementOf(dotActor(unit), dotCounter(unit)))
  return a?.parentActor === b?.parentActor && a?.parentCounter === b?.parentCounter && a?.side === b?.side
}

/** The first and last unit of each run of hidden units at a position. */
export function* hiddenAt(text: Text, position: number): Generator<readonly [number, number]> {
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
