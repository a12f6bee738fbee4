/**
 * Encodes timestamps as a column of differences (steps), which are small and nearly always positive:
 *
 *     per run of equal times: 4 × step + 2 × backward + more, [absolute time], [how many more - 1]
 *
 * "Backward by 0" means that the difference is too large, and the absolute time follows.
 */
import type { Reader } from '../../codec/reader.ts'
import type { Writer } from '../../codec/writer.ts'

const MORE = 1
const BACKWARD = 2
/** Time differences are multiplied by 4 when encoded, and the result must be a safe integer. */
const STEP_LIMIT = 2 ** 51

/** Encodes a timestamp shared by `count` writes, relative to the previous timestamp. */
export function writeTime(writer: Writer, time: number, before: number, count: number): void {
  const more = count > 1 ? MORE : 0
  const step = time - before
  if (step >= 0 && step < STEP_LIMIT) writer.varint(4 * step + more)
  else if (step < 0 && -step < STEP_LIMIT) writer.varint(-4 * step + BACKWARD + more)
  else {
    writer.varint(BACKWARD + more)
    writer.varint(time)
  }
  if (count > 1) writer.varint(count - 2)
}

/** Reads the time of one write. */
export function readTime(reader: Reader, before: number): number {
  const head = reader.varint()
  if (head % 2 === MORE) reader.invalid('invalid length')
  return follow(reader, head, before)
}

/** Decoded timestamps, and the number of writes that share each. */
export interface TimeColumn {
  readonly times: readonly number[]
  readonly counts: readonly number[]
}

/** Reads the times of `total` writes. */
export function readTimes(reader: Reader, before: number, total: number): TimeColumn {
  const times: number[] = []
  const counts: number[] = []
  for (let left = total; left > 0;) {
    const head = reader.varint()
    const last = times.length === 0 ? before : (times[times.length - 1] as number)
    const time = follow(reader, head, last)
    if (times.length > 0 && time === last) reader.invalid('invalid encoding')
    const count = head % 2 === MORE ? reader.varint() + 2 : 1
    if (count > left) reader.invalid('invalid length')
    times.push(time)
    counts.push(count)
    left -= count
  }
  return { times, counts }
}

function follow(reader: Reader, head: number, before: number): number {
  const flags = head % 4
  const step = (head - flags) / 4
  if (flags < BACKWARD) {
    if (before + step > Number.MAX_SAFE_INTEGER) reader.invalid('value out of range')
    return before + step
  }
  if (step > before) reader.invalid('value out of range')
  if (step > 0) return before - step
  const time = reader.varint()
  if (Math.abs(time - before) < STEP_LIMIT) reader.invalid('invalid encoding')
  return time
}
