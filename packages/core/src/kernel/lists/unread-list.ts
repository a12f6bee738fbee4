/** Skips the encoded lists of a loaded document, or decodes them directly to JSON. */

import type { JsonValue } from '../../codec/json.ts'
import type { Container, Decoder } from '../container.ts'
import { childJson, emptyJson, passPart } from '../deferral.ts'
import { readDot } from '../dots.ts'
import * as $ from '../members.ts'
import { readPart } from '../parts.ts'
import { visibleIds } from './element-ids.ts'
import { type Item, Nested, readItems } from './items.ts'
import { readMoves } from './move-codec.ts'
import { loadRuns, readEntries } from './run-block.ts'
import { readColumns, readIds } from './runs.ts'

/** Skips an encoded list. Returns false if it cannot be decoded lazily. */
export function passList(input: Decoder, list: Container): boolean {
  const { reader } = input
  // Skip a list of plain values without scanning further: it cannot contain unknown types.
  if (!readShown(input).some(isNested)) {
    reader.at = input.partEnd
    return true
  }
  readColumns(input)
  readRest(input)
  for (let left = reader.count(4); left > 0; left -= 1) {
    readDot(input)
    if (!passPart(input, list, reader.byte(), false)) return false
  }
  return true
}

/** Decodes a list directly to JSON. Returns undefined if it has both containers and moves. */
export function listJson(input: Decoder, list: Container): JsonValue | undefined {
  const { reader } = input
  const items = readShown(input)
  if (!items.some(isNested)) {
    reader.at = input.partEnd
    return items as JsonValue[]
  }
  const ids = visibleIds(loadRuns(input, readColumns(input)))
  if (readRest(input) > 0) return undefined
  const values = new Map<number, JsonValue>()
  for (let left = reader.count(4); left > 0; left -= 1) {
    const dot = readDot(input)
    const tag = reader.byte()
    values.set(dot, readPart(input, { [$.read]: () => childJson(input, list, tag, false) }))
  }
  // Fall back to the type's empty value, because the encoding omits empty containers.
  return items.map((item, i) =>
    isNested(item) ? (values.get(ids[i] as number) ?? emptyJson(list, item.tag)) : (item as JsonValue),
  )
}

const isNested = (item: Item): item is Nested => item instanceof Nested

/** Reads the visible items at the start of an encoded list. */
function readShown({ reader }: Decoder): readonly Item[] {
  const shown = reader.varint()
  return shown === 0 ? [] : readItems(reader, shown - 1)
}

/** Reads the deletions, waiting runs and moves that precede the containers. Returns the number of moves. */
function readRest(input: Decoder): number {
  readIds(input)
  readEntries(input, ({ reader }, count) => readItems(reader, count))
  return readMoves(input).moves.length
}
