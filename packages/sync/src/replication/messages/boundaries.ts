/** Encodes an actor's history for messages and snapshots, as the last counter and chain check of each change. */
import { limits, type Reader, type Writer } from '@joinery/core'
import { readUint32, writeUint32 } from '@joinery/core/internal'
import { chainChangesMax } from '../limits.ts'
import { readCount } from './fields.ts'

/** The last counter of a change and its chain check. Both are 0 before an actor's first change. */
export interface Boundary {
  readonly counter: number
  readonly check: number
}

const BOUNDARY_BYTES = 5

export function writeBoundaries(writer: Writer, boundaries: readonly Boundary[]): void {
  writer.varint(boundaries.length)
  let before = 0
  for (const { counter, check } of boundaries) {
    writer.varint(counter - before)
    writeUint32(writer, check)
    before = counter
  }
}

/** Reads a non-empty, ascending list of boundaries. Throws `CORE_DECODE_*`. */
export function readBoundaries(reader: Reader): readonly Boundary[] {
  const boundaries: Boundary[] = []
  let counter = 0
  for (let count = readCount(reader, BOUNDARY_BYTES, chainChangesMax); count > 0; count -= 1) {
    const step = reader.varint(limits.dotCounterMax - counter)
    if (step === 0 && boundaries.length > 0) reader.invalid('unsorted counters in an actor history')
    counter += step
    boundaries.push({ counter, check: readUint32(reader) })
  }
  if (boundaries.length === 0) reader.invalid('empty actor history')
  return boundaries
}
