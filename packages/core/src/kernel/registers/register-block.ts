/**
 * The writes and removals of one register, as encoded:
 *
 *     writes << 1 | has removals  writes  [removed dots]      a write: dot  flags  [time]  [replica]  value
 */
import { readJson, writeJson } from '../../codec/json.ts'
import * as limits from '../../limits.ts'
import { HAS_REPLICA, HAS_TIME } from '../block-layout.ts'
import type { Decoder, Encoder } from '../codec.ts'
import { Ascending, dotOrder, readDots, readOwnDot, writeDot, writeDots } from '../dots.ts'
import type { Write } from './writes.ts'

/** A decoded and validated register block. */
export interface RegisterDelta {
  readonly writes: readonly Write[]
  readonly removed: readonly number[]
}

/** @param time the change's timestamp, or undefined outside a change. Writes with this timestamp do not encode it. */
export function writeRegister(
  out: Encoder,
  writes: readonly Write[],
  removed: readonly number[],
  time: number | undefined,
): void {
  const { writer } = out
  writer.varint(writes.length * 2 + (removed.length > 0 ? 1 : 0))
  const order = dotOrder(out)
  const ascending = writes.length > 1 ? [...writes].sort((a, b) => order(a.dot, b.dot)) : writes
  for (const write of ascending) writeOne(out, write, time)
  if (removed.length > 0) writeDots(out, removed)
}

export function writeOne(out: Encoder, { dot, time, by, value }: Write, implied: number | undefined): void {
  const { writer } = out
  writeDot(out, dot)
  writer.byte((time === implied ? 0 : HAS_TIME) | (by === undefined ? 0 : HAS_REPLICA))
  if (time !== implied) writer.varint(time)
  if (by !== undefined) writer.string(by)
  writeJson(writer, value)
}

/** Decodes and validates a block without applying it. */
export function readRegister(input: Decoder): RegisterDelta {
  const { reader } = input
  const head = reader.varint()
  const count = Math.floor(head / 2)
  if (count * 4 > reader.remaining) reader.invalid('invalid length')
  const writes: Write[] = []
  const order = count > 1 ? new Ascending() : undefined
  for (let i = 0; i < count; i += 1) {
    const dot = readOwnDot(input, order)
    const flags = reader.byte()
    if (flags > (HAS_TIME | HAS_REPLICA)) reader.invalid('unknown flags')
    if ((flags & HAS_TIME) === 0 && input.author === undefined) reader.invalid('invalid encoding')
    const time = flags & HAS_TIME ? input.site.believed(reader.varint()) : input.time
    const by = flags & HAS_REPLICA ? reader.string(limits.replicaIdBytesMax) : undefined
    writes.push({ dot, time, by, value: readJson(reader) })
  }
  return { writes, removed: head % 2 === 1 ? readDots(input) : [] }
}
