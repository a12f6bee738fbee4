/** Updates a list to match an array by applying only the differences. */
import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import type { JsonArray } from '../../codec/json-shapes.ts'
import { unmoved } from '../../diff/order.ts'
import * as $ from '../members.ts'
import type { ArrayMethods } from './array-methods.ts'
import { matchElements, type Origin } from './match-elements.ts'

type List = ArrayMethods<unknown, JsonValue, JsonValue>

/** The operations that `writeElements` uses to edit a list. */
export interface ElementWriter {
  /** Whether the element at an index may be changed. If not, it is left alone, like a concurrent insertion. */
  mayChange(index: number): boolean
  /** Updates the element at an index, keeping its identity. */
  edit(index: number, value: JsonValue): void
  /** Replaces the element at an index with a new one. */
  assign(index: number, value: JsonValue): void
  insert(index: number, values: JsonArray): void
}

export function writeElements(into: List, values: JsonArray, writer: ElementWriter): void {
  const all = into.toJSON()
  if (isSameJson(all, values)) return
  const seen = [...all.keys()].filter(writer.mayChange)
  const present = seen.map((index) => all[index] as JsonValue)
  const origins = matchElements(present, values)
  const removed = new Set(seen)
  for (const [to, origin] of origins.entries()) {
    if (!origin) continue
    const index = seen[origin.from] as number
    const value = values[to] as JsonValue
    removed.delete(index)
    if (origin.replaces) writer.assign(index, value)
    else if (!isSameJson(all[index], value)) writer.edit(index, value)
  }
  const ids = into.ids()
  for (const index of [...removed].reverse()) into.delete(index)
  arrangeElements(into, values, origins, ({ from }) => ids[seen[from] as number] as string, writer)
}

/** Inserts or moves each new or out-of-order element to just after its predecessor in `values`. */
export function arrangeElements<Value>(
  into: List,
  values: readonly Value[],
  origins: readonly (Origin | undefined)[],
  idOf: (origin: Origin) => string,
  writer: { insert(index: number, values: readonly Value[]): void },
): void {
  const staying = new Set(unmoved(origins))
  const behind = (id: string | undefined): number => (id === undefined ? 0 : (into[$.namedAt](id) as number) + 1)
  let previous: string | undefined
  for (let to = 0; to < values.length;) {
    const origin = origins[to]
    let end = to + 1
    if (!origin) {
      while (end < values.length && !origins[end]) end += 1
      const index = behind(previous)
      writer.insert(index, values.slice(to, end))
      previous = into.idAt(index + end - to - 1)
    } else {
      if (!staying.has(to)) {
        const from = behind(idOf(origin)) - 1
        const index = behind(previous)
        into.move(from, from < index ? index - 1 : index)
      }
      previous = idOf(origin)
    }
    to = end
  }
}
