/**
 * Runs of ids, encoded as the columns of `RunColumns`:
 *
 *     groups: count, (actor, runs)…   gaps   counts   parents   stretches: count, lengths
 *
 * `gaps` are the counters skipped since the actor's previous run. `counts` are run lengths minus one. A parent by the
 * same actor is `distance << 2 | other << 1 | side` (distance 0 for the root), otherwise `actor << 2 | …, counter`.
 */

import { dotActor, dotCounter, packDot } from '../../causality/dot.ts'
import type { Reader } from '../../codec/reader.ts'
import { putVarint } from '../../codec/writer.ts'
import * as limits from '../../limits.ts'
import { added, NOTHING_YET } from '../../lists.ts'
import { groupsOf, RunColumns } from '../../sequence/run-columns.ts'
import type { Placement, VisibleRun } from '../../sequence/sequence.ts'
import { OTHER, RIGHT } from '../block-layout.ts'
import type { Decoder, Encoder } from '../codec.ts'
import { checkMentioned, readDot } from '../dots.ts'

/** Consecutive ids of one actor. */
export interface Ids {
  readonly actor: number
  readonly counter: number
  readonly count: number
}

/** Consecutive ids. `placement` applies to the first; each later id is the right child of its predecessor. */
export interface Run extends Ids {
  readonly deleted: boolean
  readonly placement: Placement
  /** The offset of this run's content within the block's content. */
  readonly offset: number
}

/** An id and its parent. */
type PlacedId = Pick<VisibleRun, 'actor' | 'counter' | 'parentActor' | 'parentCounter' | 'side'>

/** The number of bytes that `writeTyped` writes, excluding the counter. */
const TYPED_BYTES = 9

export const ROOT: Placement = { parentActor: -1, parentCounter: 0, side: 1 }

export function firstDot({ actor, counter }: Ids): number {
  return packDot(actor, counter)
}

/** Returns the part of a run from offset `from` up to but excluding `to`. */
export function sliceRun(run: Run, from: number, to: number): Run {
  if (from === 0 && to === run.count) return run
  const counter = run.counter + from
  const placement: Placement =
    from === 0 ? run.placement : { parentActor: run.actor, parentCounter: counter - 1, side: 1 }
  return { ...run, counter, count: to - from, placement, offset: run.deleted ? run.offset : run.offset + from }
}

/** Writes the columns of one or more runs. */
export function writeColumns(out: Encoder, runs: RunColumns): void {
  const { writer } = out
  const { actors, counters, counts, stretches } = runs
  writeGroups(out, runs)
  for (let i = 0; i < actors.length; i += 1) {
    const before = i > 0 && actors[i - 1] === actors[i] ? (counters[i - 1] as number) + (counts[i - 1] as number) : 1
    writer.varint((counters[i] as number) - before)
  }
  for (const count of counts) writer.varint(count - 1)
  for (let i = 0; i < actors.length; i += 1) {
    writeParent(out, {
      actor: actors[i] as number,
      counter: counters[i] as number,
      parentActor: runs.parentActors[i] as number,
      parentCounter: runs.parentCounters[i] as number,
      side: runs.sides[i] as 0 | 1,
    })
  }
  writer.varint(stretches.length)
  for (const length of stretches) writer.varint(length)
}

function writeGroups(out: Encoder, runs: RunColumns): void {
  const groups = groupsOf(runs)
  out.writer.varint(groups.length - 1)
  for (let i = 1; i < groups.length; i += 1) {
    const from = groups[i - 1] as number
    out.actor(runs.actors[from] as number)
    out.writer.varint((groups[i] as number) - from)
  }
}

function writeParent(out: Encoder, { actor, counter, parentActor, parentCounter, side }: PlacedId): void {
  const { writer } = out
  if (parentActor < 0) writer.varint(RIGHT)
  else if (parentActor === actor) writer.varint((counter - parentCounter) * 4 + side)
  else {
    writer.varint(out.reference(parentActor) * 4 + OTHER + side)
    writer.varint(parentCounter)
  }
}

/** Writes the columns of one visible run. */
export function writeSingle(out: Encoder, run: VisibleRun): void {
  const { writer } = out
  writer.byte(1)
  out.actor(run.actor)
  writer.byte(1)
  writer.varint(run.counter - 1)
  writer.varint(run.count - 1)
  writeParent(out, run)
  writer.byte(0)
}

/** Fast path for typing: writes one ASCII character whose id is the right child of the author's previous id. */
export function writeTyped({ writer }: Encoder, unit: number, counter: number): void {
  writer.reserve(TYPED_BYTES + 8)
  const { bytes, length: at } = writer
  bytes[at] = 2
  bytes[at + 1] = 1
  bytes[at + 2] = unit
  bytes[at + 3] = 1
  bytes[at + 4] = 0
  bytes[at + 5] = 1
  const end = putVarint(bytes, at + 6, counter - 1)
  bytes[end] = 0
  bytes[end + 1] = 4 + RIGHT
  bytes[end + 2] = 0
  writer.length = end + 3
}

/** Returns the character code if the block is exactly the output of `writeTyped` for `counter`, otherwise -1. */
export function readTyped(reader: Reader, counter: number): number {
  const { bytes, at, end } = reader
  if (end - at <= TYPED_BYTES + 2 || bytes[at] !== 2 || bytes[at + 1] !== 1) return -1
  if (bytes[at + 3] !== 1 || bytes[at + 4] !== 0 || bytes[at + 5] !== 1) return -1
  reader.at = at + 6
  if (reader.varint() !== counter - 1 || reader.at !== end - 5) return -1
  if (bytes[end - 5] !== 0 || bytes[end - 4] !== 4 + RIGHT || bytes[end - 3] !== 0) return -1
  return bytes[end - 2] === 0 && bytes[end - 1] === 0 ? (bytes[at + 2] as number) : -1
}

/** Fast path: reads a block that is one run of `shown` visible ids. For other blocks, rewinds and returns undefined. */
export function readSingle(input: Decoder, shown: number): Run | undefined {
  const { reader } = input
  const from = reader.at
  if (reader.byte() === 1) {
    const actor = input.actor()
    if (reader.byte() === 1) {
      const counter = reader.varint(limits.dotCounterMax) + 1
      const count = reader.varint(limits.dotCounterMax) + 1
      if (count === shown) {
        checkIds(input, actor, counter, count)
        const placement = readParent(input, actor, counter)
        if (reader.byte() === 0) return { actor, counter, count, deleted: false, placement, offset: 0 }
      }
    }
  }
  reader.at = from
  return undefined
}

/** Reads run columns. Checks that ids are in range, sorted and declared by the block, and parents are valid. */
export function readColumns(input: Decoder): RunColumns {
  const { reader } = input
  const runs = new RunColumns()
  const { actors, counters, counts } = runs
  readGroups(input, actors)
  const gaps: number[] = []
  for (let i = 0; i < actors.length; i += 1) gaps.push(reader.varint(limits.dotCounterMax))
  let ids = 0
  for (let i = 0; i < actors.length; i += 1) {
    const actor = actors[i] as number
    const before = i > 0 && actors[i - 1] === actor ? (counters[i - 1] as number) + (counts[i - 1] as number) : 1
    const counter = before + (gaps[i] as number)
    const count = reader.varint(limits.dotCounterMax) + 1
    checkIds(input, actor, counter, count)
    counters.push(counter)
    counts.push(count)
    ids += count
  }
  for (let i = 0; i < actors.length; i += 1) {
    const actor = actors[i] as number
    const counter = counters[i] as number
    const { parentActor, parentCounter, side } = readParent(input, actor, counter)
    const continues = parentActor === actor && parentCounter === counter - 1 && side === 1
    if (continues && i > 0 && actors[i - 1] === actor && gaps[i] === 0) reader.invalid('invalid encoding')
    runs.parentActors.push(parentActor)
    runs.parentCounters.push(parentCounter)
    runs.sides.push(side)
  }
  readStretches(input, runs, ids)
  return runs
}

function checkIds(input: Decoder, actor: number, counter: number, count: number): void {
  if (counter + count - 1 > limits.dotCounterMax) input.reader.invalid('value out of range')
  checkMentioned(input, actor, counter + count - 1)
  const first = packDot(actor, counter)
  if (input.claim.covers(first, count) || (input.context && input.site.isDerived(actor))) return
  if (!input.reserved?.covers(first, count)) input.reader.invalid('unknown id')
}

function readGroups(input: Decoder, actors: number[]): void {
  const { reader } = input
  const groups = reader.count(2)
  if (groups === 0) reader.invalid('invalid encoding')
  const listed = groups > 1 ? new Set<number>() : undefined
  for (let left = groups; left > 0; left -= 1) {
    const actor = input.actor()
    if (listed?.has(actor)) reader.invalid('duplicate id')
    listed?.add(actor)
    const count = reader.count(3)
    if (count === 0) reader.invalid('invalid encoding')
    for (let i = 0; i < count; i += 1) actors.push(actor)
  }
}

function readParent(input: Decoder, actor: number, counter: number): Placement {
  const { reader } = input
  const code = reader.varint()
  const side = (code & RIGHT) as 0 | 1
  const rest = Math.floor(code / 4)
  if ((code & OTHER) !== 0) {
    if (rest >= input.actors.length) reader.invalid('value out of range')
    const parentActor = input.actors[rest] as number
    const parentCounter = reader.varint(limits.dotCounterMax)
    if (parentCounter === 0 || parentActor === actor) reader.invalid('invalid encoding')
    checkMentioned(input, parentActor, parentCounter)
    return { parentActor, parentCounter, side }
  }
  if (rest >= counter) reader.invalid('value out of range')
  if (rest > 0) return { parentActor: actor, parentCounter: counter - rest, side }
  if (side === 0) reader.invalid('value out of range')
  return ROOT
}

function readStretches(input: Decoder, runs: RunColumns, ids: number): void {
  const { reader } = input
  const count = reader.count()
  if (count % 2 === 1) reader.invalid('invalid encoding')
  let sum = 0
  let deleted = 0
  for (let i = 0; i < count; i += 1) {
    const length = reader.varint()
    if (length === 0 && i > 0) reader.invalid('invalid encoding')
    sum += length
    if (i % 2 === 1) deleted += length
    runs.stretches.push(length)
  }
  if (sum > ids) reader.invalid('invalid length')
  runs.shown = ids - deleted
}

/** Splits columns into runs that are entirely visible or entirely deleted. Content offsets follow id order. */
export function toRuns(columns: RunColumns): Run[] {
  const { actors, counters, counts, parentActors, parentCounters, sides, stretches } = columns
  const runs: Run[] = []
  let stretch = 0
  let left = stretches[0] ?? Infinity
  let offset = 0
  for (let i = 0; i < actors.length; i += 1) {
    const whole: Run = {
      actor: actors[i] as number,
      counter: counters[i] as number,
      count: counts[i] as number,
      deleted: false,
      placement: {
        parentActor: parentActors[i] as number,
        parentCounter: parentCounters[i] as number,
        side: sides[i] as 0 | 1,
      },
      offset: 0,
    }
    for (let from = 0; from < whole.count;) {
      while (left === 0) {
        stretch += 1
        left = stretches[stretch] ?? Infinity
      }
      const to = Math.min(whole.count, from + left)
      const deleted = stretch % 2 === 1
      runs.push({ ...sliceRun(whole, from, to), deleted, offset })
      if (!deleted) offset += to - from
      left -= to - from
      from = to
    }
  }
  return runs
}

export function readIdRun(input: Decoder): Ids {
  const dot = readDot(input)
  const counter = dotCounter(dot)
  const count = input.reader.varint(limits.dotCounterMax)
  if (count === 0 || counter + count - 1 > limits.dotCounterMax) input.reader.invalid('value out of range')
  checkMentioned(input, dotActor(dot), counter + count - 1)
  return { actor: dotActor(dot), counter, count }
}

export function writeIds(out: Encoder, all: readonly Ids[]): void {
  out.writer.varint(all.length)
  for (const { actor, counter, count } of all) {
    out.actor(actor)
    out.writer.varint(counter)
    out.writer.varint(count)
  }
}

export function readIds(input: Decoder): readonly Ids[] {
  let all: Ids[] = NOTHING_YET
  for (let left = input.reader.count(3); left > 0; left -= 1) all = added(all, readIdRun(input))
  return all
}

/** Converts counters `[first, last, …]` into runs of ids. */
export function toIds(actor: number, runs: readonly number[]): Ids[] {
  const all: Ids[] = []
  for (let i = 0; i < runs.length; i += 2) {
    const counter = runs[i] as number
    all.push({ actor, counter, count: (runs[i + 1] as number) - counter + 1 })
  }
  return all
}
