/**
 * Encodes the writes of many keys. Uses columns, because a change's writes share a dot and time, and keys are similar:
 *
 *     count  dots  keys: texts  times  replicas  values
 *
 * The common case of a single write needs no columns: `1  key  actor  counter  time  replica  value`.
 */
import { dotActor } from '../../causality/dot.ts'
import { type JsonValue, readJson, writeJson } from '../../codec/json.ts'
import type { Reader } from '../../codec/reader.ts'
import { readTexts, writeTexts } from '../../codec/texts.ts'
import { readValues, writeValues } from '../../codec/values.ts'
import type { Writer } from '../../codec/writer.ts'
import * as limits from '../../limits.ts'
import type { Decoder, Encoder } from '../codec.ts'
import { type DotColumn, readDotColumn, writeDotColumn } from '../dot-column.ts'
import { readDot, writeDot } from '../dots.ts'
import { Stamps } from './stamps.ts'
import { readTime, readTimes, type TimeColumn, writeTime } from './times.ts'

/** A set of writes stored as parallel columns, one row per write. */
export interface WriteBlock {
  readonly keys: string[]
  /** The index of each write's stamp (dot, time and replica) in `table`. */
  readonly stamps: Int32Array
  readonly table: Stamps
  readonly values: JsonValue[]
}

/**
 * Writes a block. Rows must be sorted by dot and, in a full state, then by key.
 * @param time the time of the change. The first timestamp is encoded relative to it.
 */
export function writeWrites(out: Encoder, { keys, stamps, table, values }: WriteBlock, time: number): void {
  const { writer } = out
  const count = keys.length
  writer.varint(count)
  if (count === 0) return
  if (count === 1) {
    const stamp = stamps[0] as number
    writeOne(out, keys[0] as string, values[0] as JsonValue, table, stamp, time)
    return
  }
  writeDotsOf(out, stamps, table, count)
  writeTexts(writer, keys)
  writeTimesOf(writer, stamps, table, count, time)
  if (table.named) writeReplicas(writer, stamps, table, count)
  else writer.varint(0)
  writeValues(writer, values)
}

/** Encodes a block that contains a single write. */
export function writeSingle(
  out: Encoder,
  key: string,
  value: JsonValue,
  table: Stamps,
  stamp: number,
  time: number,
): void {
  out.writer.varint(1)
  writeOne(out, key, value, table, stamp, time)
}

function writeOne(out: Encoder, key: string, value: JsonValue, table: Stamps, stamp: number, time: number): void {
  const { writer } = out
  writer.string(key)
  writeDot(out, table.dots[stamp] as number)
  writeTime(writer, table.times[stamp] as number, time, 1)
  writer.string(table.by(stamp) ?? '')
  writeJson(writer, value)
}

function writeDotsOf(out: Encoder, stamps: Int32Array, table: Stamps, count: number): void {
  const dots: number[] = []
  const counts: number[] = []
  let stampBefore = -1
  let at = -1
  for (let i = 0; i < count; i += 1) {
    const stamp = stamps[i] as number
    if (stamp !== stampBefore && (at < 0 || table.dots[stamp] !== dots[at])) {
      at = dots.push(table.dots[stamp] as number) - 1
      counts.push(0)
    }
    stampBefore = stamp
    counts[at] = (counts[at] as number) + 1
  }
  writeDotColumn(out, dots, counts)
}

function writeTimesOf(writer: Writer, stamps: Int32Array, table: Stamps, count: number, time: number): void {
  let before = time
  for (let from = 0; from < count;) {
    const stamp = stamps[from] as number
    const own = table.times[stamp] as number
    let to = from + 1
    while (to < count && (stamps[to] === stamp || table.times[stamps[to] as number] === own)) to += 1
    writeTime(writer, own, before, to - from)
    before = own
    from = to
  }
}

/** Writes `run count, (replica  length - 1)…`. '' means the actor's own replica; if all are '', there are no runs. */
function writeReplicas(writer: Writer, stamps: Int32Array, table: Stamps, count: number): void {
  const names: string[] = []
  const ends: number[] = []
  for (let i = 0; i < count; i += 1) {
    const name = table.by(stamps[i] as number) ?? ''
    if (i === 0 || name !== names[names.length - 1]) {
      names.push(name)
      ends.push(i + 1)
    } else ends[ends.length - 1] = i + 1
  }
  if (names.length === 1 && names[0] === '') {
    writer.varint(0)
    return
  }
  writer.varint(names.length)
  for (const [i, name] of names.entries()) {
    writer.string(name)
    writer.varint((ends[i] as number) - (ends[i - 1] ?? 0) - 1)
  }
}

/** A single decoded write. */
export interface SingleWrite {
  readonly key: string
  readonly dot: number
  readonly time: number
  readonly by: string | undefined
  readonly value: JsonValue
}

/** Decodes a single-write block whose count has already been read. */
export function readSingle(input: Decoder): SingleWrite {
  const { reader } = input
  const key = reader.string(limits.keyBytesMax)
  const dot = readDot(input)
  checkClaimed(input, dot)
  const time = input.site.believed(readTime(reader, input.time))
  const by = reader.string(limits.replicaIdBytesMax)
  return { key, dot, time, by: by === '' ? undefined : by, value: readJson(reader) }
}

/**
 * Reads the rest of a block with several writes. Dots must ascend, and keys must be unique per dot. In a full state the
 * keys of each dot must also ascend, so that equal states have equal bytes.
 */
export function readColumns(input: Decoder, count: number): WriteBlock {
  const { reader } = input
  const dots = readDotColumn(input, count)
  for (const dot of dots.dots) checkClaimed(input, dot)
  const keys = readTexts(reader, count, limits.keyBytesMax)
  checkKeys(reader, keys, dots.counts, input.context !== undefined)
  const times = readTimes(reader, input.time, count)
  for (const time of times.times) input.site.believed(time)
  const names = readReplicas(reader, count)
  const { stamps, table } = combine(dots, times, names, count)
  return { keys, stamps, table, values: readValues(reader, count) }
}

/** A write has a dot that the block's header declares, unless it is a member of a converted object. */
function checkClaimed({ claim, reader, site }: Decoder, dot: number): void {
  if (!claim.has(dot) && !site.isDerived(dotActor(dot))) reader.invalid('unknown id')
}

function checkKeys(reader: Reader, keys: readonly string[], counts: readonly number[], ascending: boolean): void {
  let from = 0
  for (const count of counts) {
    const to = from + count
    if (!ascending && count > 1 && new Set(keys.slice(from, to)).size !== count) reader.invalid('duplicate key')
    if (ascending) {
      for (let i = from + 1; i < to; i += 1) {
        if ((keys[i - 1] as string) >= (keys[i] as string)) reader.invalid('unsorted keys')
      }
    }
    from = to
  }
}

interface Replicas {
  readonly names: readonly string[]
  readonly counts: readonly number[]
}

function readReplicas(reader: Reader, count: number): Replicas {
  const names: string[] = []
  const counts: number[] = []
  let left = count
  for (let stretches = reader.count(2); stretches > 0; stretches -= 1) {
    const name = reader.string(limits.replicaIdBytesMax)
    const length = reader.varint() + 1
    if (name === names[names.length - 1] || length > left) reader.invalid('invalid length')
    names.push(name)
    counts.push(length)
    left -= length
  }
  if (names.length === 0) return { names: [''], counts: [count] }
  if (left > 0 || (names.length === 1 && names[0] === '')) reader.invalid('invalid length')
  return { names, counts }
}

/** Creates one stamp for each run of rows with the same dot, time and replica. */
function combine(
  { dots, counts: dotCounts }: DotColumn,
  { times, counts: timeCounts }: TimeColumn,
  { names, counts: nameCounts }: Replicas,
  count: number,
): { stamps: Int32Array; table: Stamps } {
  const stamps = new Int32Array(count)
  const table = new Stamps()
  if (dots.length + times.length + names.length === 3) {
    table.add(dots[0] as number, times[0] as number, names[0] || undefined)
    return { stamps, table }
  }
  const ofDot = new Stretches(dotCounts)
  const ofTime = new Stretches(timeCounts)
  const ofName = new Stretches(nameCounts)
  for (let from = 0; from < count;) {
    const length = Math.min(ofDot.left, ofTime.left, ofName.left)
    const name = names[ofName.index] as string
    const stamp = table.add(dots[ofDot.index] as number, times[ofTime.index] as number, name === '' ? undefined : name)
    stamps.fill(stamp, from, from + length)
    for (const column of [ofDot, ofTime, ofName]) column.pass(length)
    from += length
  }
  return { stamps, table }
}

/** A cursor over a run-length encoded column. */
class Stretches {
  /** The index of the current run. */
  index = 0
  /** The number of rows left in the current run. */
  left: number
  readonly #counts: readonly number[]

  constructor(counts: readonly number[]) {
    this.#counts = counts
    this.left = counts[0] as number
  }

  pass(length: number): void {
    this.left -= length
    if (this.left > 0) return
    this.index += 1
    this.left = this.#counts[this.index] as number
  }
}
