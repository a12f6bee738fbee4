/** Decodes and validates the plain values in a map's block, without applying them. */
import type { JsonValue } from '../../codec/json.ts'
import * as limits from '../../limits.ts'
import type { Decoder } from '../codec.ts'
import { readDot, readDots } from '../dots.ts'
import { readColumns, readSingle, type SingleWrite, type WriteBlock } from './write-block.ts'
import { RESTORED, type Write } from './writes.ts'

/** The dots of the writes that were removed from one key. */
export interface Removal {
  readonly key: string
  readonly dots: readonly number[]
}

/** A block's writes and removals. A lone write is in `single`; several are stored as columns in `block`. */
export interface WritesDelta {
  readonly single: SingleWrite | undefined
  readonly block: WriteBlock | undefined
  readonly removed: readonly Removal[]
}

/** Decodes and validates a delta or full state of `KeyedWrites`. */
export function readWrites(input: Decoder): WritesDelta {
  const count = input.reader.count()
  const single = count === 1 ? readSingle(input) : undefined
  const block = count > 1 ? readColumns(input, count) : undefined
  const removals = input.reader.count(4)
  if (removals === 0) return { single, block, removed: NOTHING }
  const keys = block?.keys ?? (single ? [single.key] : NO_KEYS)
  return { single, block, removed: readRemovals(input, removals, keys) }
}

/** Whether any of the writes was restored by undo. */
export function namesRestored({ single, block }: WritesDelta): boolean {
  if (!block) return single?.by === RESTORED
  for (let i = 0; i < block.table.dots.length; i += 1) if (block.table.by(i) === RESTORED) return true
  return false
}

/** Returns the writes as a flat list. */
export function writesOf({ single, block }: WritesDelta): { readonly key: string; readonly write: Write }[] {
  if (single) return [{ key: single.key, write: single }]
  if (!block) return []
  const { keys, stamps, table, values } = block
  return keys.map((key, i) => {
    const stamp = stamps[i] as number
    const dot = table.dots[stamp] as number
    const time = table.times[stamp] as number
    return { key, write: { dot, time, by: table.by(stamp), value: values[i] as JsonValue } }
  })
}

/** Reads the rest of a single-write delta. Returns the overwritten dot, or 0 unless it is the only dot removed. */
export function readReplaced(input: Decoder): number {
  const { reader } = input
  if (reader.byte() !== 1 || reader.byte() !== 1 || reader.byte() !== 1) return 0
  const dot = readDot(input)
  return reader.endsInZeros(1) ? dot : 0
}

/** Each removal is a key (write index + 1, or 0 and a string), then its dots. A full state sorts them by key. */
function readRemovals(input: Decoder, count: number, keys: readonly string[]): Removal[] {
  const { reader } = input
  const whole = input.context !== undefined
  const removed: Removal[] = []
  for (let i = 0; i < count; i += 1) {
    const place = reader.varint(whole ? 0 : keys.length)
    const key = place === 0 ? reader.string(limits.keyBytesMax) : (keys[place - 1] as string)
    if (whole && i > 0 && key <= (removed[i - 1] as Removal).key) reader.invalid('unsorted keys')
    const dots = readDots(input)
    if (dots.length === 0) reader.invalid('invalid length')
    removed.push({ key, dots })
  }
  if (!whole && count > 1 && new Set(removed.map(({ key }) => key)).size !== count) reader.invalid('duplicate key')
  return removed
}

const NOTHING: readonly Removal[] = []
const NO_KEYS: readonly string[] = []
