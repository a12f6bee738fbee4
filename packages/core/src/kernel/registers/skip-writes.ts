/** Skips a map's encoded plain values without decoding them. See `write-block.ts` for the format. */
import * as JsonKind from '../../codec/json-kinds.ts'
import type { Reader } from '../../codec/reader.ts'
import * as limits from '../../limits.ts'

const skipText = (reader: Reader): void => reader.skip(reader.varint())

/** Skips a block that `readWrites` would decode. Returns false early if the block has more than `max` writes. */
export function skipWrites(reader: Reader, max: number): boolean {
  const count = reader.count()
  if (count > max) return false
  if (count === 1) {
    skipText(reader)
    skipVarints(reader, 2)
    skipTime(reader)
    skipText(reader)
    skipJson(reader, reader.byte())
  } else if (count > 1) skipColumns(reader, count)
  for (let removals = reader.count(4); removals > 0; removals -= 1) {
    reader.varint()
    skipText(reader)
    skipVarints(reader, 2 * reader.count(2))
  }
  return true
}

function skipVarints(reader: Reader, count: number): void {
  for (let left = count; left > 0; left -= 1) reader.varint()
}

function skipColumns(reader: Reader, count: number): void {
  for (let groups = reader.count(3); groups > 0; groups -= 1) {
    reader.varint()
    skipStretches(reader, reader.count())
  }
  skipTexts(reader, count)
  for (let left = count; left > 0;) left -= skipTime(reader)
  for (let stretches = reader.count(2); stretches > 0; stretches -= 1) {
    skipText(reader)
    reader.varint()
  }
  for (let left = count; left > 0;) left -= skipValues(reader, left)
}

/** Skips varints whose lowest bit indicates that a repeat count follows. */
function skipStretches(reader: Reader, count: number): void {
  for (let left = count; left > 0; left -= 1) if (reader.varint() % 2 === 1) reader.varint()
}

/** Skips a timestamp and returns the number of writes that share it. */
function skipTime(reader: Reader): number {
  const head = reader.varint()
  // "Backward by 0" is the escape code for an absolute time (see `times.ts`).
  if (head === 2 || head === 3) reader.varint()
  return head % 2 === 1 ? reader.varint() + 2 : 1
}

function skipTexts(reader: Reader, count: number): void {
  skipText(reader)
  for (let left = count; left > 0;) left -= reader.varint() % 2 === 1 ? reader.varint() + 2 : 1
}

/** Skips a run of values of one kind and returns its length. `max` bounds the run, as some values take no bytes. */
function skipValues(reader: Reader, max: number): number {
  const kind = reader.byte()
  const count = reader.varint(max - 1) + 1
  if (kind === JsonKind.string && count > 1) skipTexts(reader, count)
  else for (let left = count; left > 0; left -= 1) skipJson(reader, kind < JsonKind.array ? kind : reader.byte())
  return count
}

function skipJson(reader: Reader, kind: number, depth = 0): void {
  if (kind === JsonKind.integer) reader.varint()
  else if (kind === JsonKind.float) reader.skip(8)
  else if (kind === JsonKind.string) skipText(reader)
  else if (kind >= JsonKind.array) {
    if (depth === limits.jsonDepthMax) reader.invalid('nested too deeply')
    for (let left = reader.count(); left > 0; left -= 1) {
      if (kind === JsonKind.object) skipText(reader)
      skipJson(reader, reader.byte(), depth + 1)
    }
  }
}
