/** List items: JSON values, containers and, in deltas, placeholders for moved elements. */
import { type JsonValue, readJson, writeJson } from '../../codec/json.ts'
import type { Reader } from '../../codec/reader.ts'
import type { Writer } from '../../codec/writer.ts'

/** A placeholder for a child container, which the list looks up by element id. */
export class Nested {
  readonly tag: number

  constructor(tag: number) {
    this.tag = tag
  }
}

/** A placeholder in a delta for a moved element, whose content the receiver already has. */
export class Moved {}

export const MOVED_ITEM: Moved = /* @__PURE__ */ new Moved()

export type Item = JsonValue | Nested | Moved

/** Kind bytes of items that are not JSON values. All JSON kinds are smaller. */
const CONTAINER = 15
const MOVED = 16

export function writeItem(writer: Writer, item: Item): void {
  if (item instanceof Nested) {
    writer.byte(CONTAINER)
    writer.byte(item.tag)
  } else if (item instanceof Moved) writer.byte(MOVED)
  else writeJson(writer, item as JsonValue)
}

export function readItems(reader: Reader, count: number): Item[] {
  if (count > reader.remaining) reader.invalid('invalid length')
  const items: Item[] = []
  for (let i = 0; i < count; i += 1) items.push(readItem(reader))
  return items
}

function readItem(reader: Reader): Item {
  const first = reader.remaining > 0 ? reader.bytes[reader.at] : undefined
  if (first !== CONTAINER && first !== MOVED) return readJson(reader)
  reader.byte()
  return first === CONTAINER ? new Nested(reader.byte()) : MOVED_ITEM
}
