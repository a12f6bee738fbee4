/**
 * Packs adjacent rows into about 7 bits each. In a text with several authors, short rows alternate between a few
 * deleters, so a row names its mark by how recently it was used. Numbers are Elias gamma codes.
 */
import type { Reader } from '../codec/reader.ts'
import type { Writer } from '../codec/writer.ts'
import { endOf, isSameMark, type Mark, type MarkedRun } from './marks.ts'

export const PACKED_ROWS_MIN = 8
/** The number of preceding rows whose marks a pack can use. */
const LOOKBACK = 64

/** The position of a row's mark among the recent ones, from 1, and its number of ids. */
type PackedRow = readonly [rank: number, count: number]

/** Returns the distinct marks of the rows before `index`, latest first. */
function recentMarks(rows: readonly MarkedRun[], index: number): Mark[] {
  const recent: Mark[] = []
  for (const { mark } of rows.slice(Math.max(0, index - LOOKBACK), index).reverse())
    if (mark.seconds === 0 && !recent.some((each) => isSameMark(each, mark))) recent.push(mark)
  return recent
}

function moveToFront(recent: Mark[], rank: number): Mark | undefined {
  const [mark] = recent.splice(rank, 1)
  if (mark) recent.unshift(mark)
  return mark
}

/** Returns the rows from `index` on that form a pack, if there are enough. */
export function packAt(rows: readonly MarkedRun[], index: number): PackedRow[] | undefined {
  const pack: PackedRow[] = []
  let recent: Mark[] | undefined
  for (let i = index; i > 0 && i < rows.length; i += 1) {
    const { first, count, mark } = rows[i] as MarkedRun
    if (mark.seconds > 0 || first !== endOf(rows[i - 1] as MarkedRun)) break
    recent ??= recentMarks(rows, index)
    const rank = recent.findIndex((each) => isSameMark(each, mark))
    if (rank < 1) break
    moveToFront(recent, rank)
    pack.push([rank, count])
  }
  return pack.length < PACKED_ROWS_MIN ? undefined : pack
}

export function writePack(writer: Writer, pack: readonly PackedRow[]): void {
  writer.varint(pack.length)
  // The bits of the next byte, behind a leading 1.
  let bits = 1
  const put = (bit: number): void => {
    bits = 2 * bits + bit
    if (bits < 256) return
    writer.byte(bits - 256)
    bits = 1
  }
  const gamma = (value: number): void => {
    const zeros = 31 - Math.clz32(value)
    for (let shift = 2 * zeros; shift >= 0; shift -= 1) put(shift > zeros ? 0 : (value >>> shift) & 1)
  }
  for (const row of pack) row.forEach(gamma)
  while (bits > 1) put(0)
}

/** Calls `add` for each row of the pack that follows `rows`. Throws `CORE_DECODE_*`. */
export function readPack(reader: Reader, rows: readonly MarkedRun[], add: (mark: Mark, count: number) => void): void {
  const size = reader.varint(4 * reader.remaining)
  if (size < PACKED_ROWS_MIN) reader.invalid('invalid length')
  const recent = recentMarks(rows, rows.length)
  let [byte, taken] = [0, 0]
  const take = (): number => {
    if (taken % 8 === 0) byte = reader.byte()
    return (byte >> (7 - (taken++ % 8))) & 1
  }
  const gamma = (): number => {
    let [zeros, value] = [0, 1]
    while (take() === 0) zeros += 1
    for (; zeros > 0; zeros -= 1) value = 2 * value + take()
    return value
  }
  for (let i = 0; i < size; i += 1) add(moveToFront(recent, gamma()) ?? reader.invalid('value out of range'), gamma())
}
