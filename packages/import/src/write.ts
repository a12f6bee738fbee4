/** Writes the difference between two versions of a source into a replica that holds the earlier one. */
import {
  type Container,
  CoreError,
  type Doc,
  type LwwRegister,
  list,
  lww,
  type OrMap,
  orMap,
  type PnCounter,
  pnCounter,
  type Rga,
  richText,
  type Spec,
  type Text,
  text,
} from '@joinery/core'
import {
  arrangeElements,
  childOf,
  formatPath,
  isSameJson,
  matchElements,
  type Origin,
  replaceMember,
} from '@joinery/core/internal'
import { textChanges } from '@joinery/core/internal/diff'
import { ImportError } from './errors.ts'
import { writeRich } from './rich/write.ts'
import { EMPTY } from './source.ts'
import type { ListValue, MapValue, RichValue, Value } from './value.ts'

/** The type that stores each kind of value. Their handles are the containers themselves. */
export const SPECS: Readonly<Record<Value['kind'], Spec<Container>>> = {
  text: text(),
  richText: { ...richText(), handle: (container) => container },
  json: orMap(),
  list: list(),
  lww: lww(),
  pnCounter: pnCounter(),
}

export function writeFields(doc: Doc, before: MapValue, after: MapValue): void {
  for (const [name, value] of after.entries) {
    write(doc.field(name, SPECS[value.kind]), before.entries.get(name), value)
  }
}

/** @param before has the same kind as `after`, and is undefined for a new container. */
function write(container: Container, before: Value | undefined, after: Value): void {
  const from = before ?? EMPTY[after.kind]
  try {
    if (after.kind === 'json') writeMap(container as OrMap, from as MapValue, after)
    else if (after.kind === 'list') writeList(container as Rga, from as ListValue, after)
    else if (after.kind === 'text') writeText(container as Text, from.json as string, after.json)
    else if (after.kind === 'pnCounter') count(container as PnCounter, after.json - (from.json as number))
    else if (isSameJson(before?.json, after.json)) return
    else if (after.kind === 'richText') writeRich(container, before as RichValue | undefined, after)
    else (container as LwwRegister).set(after.json)
  } catch (cause) {
    if (!(cause instanceof CoreError)) throw cause
    const isAttribute = after.kind === 'richText' && cause.message.includes('valueBytesMax')
    const reason = isAttribute ? 'an attribute, such as a data: image, exceeds limits.valueBytesMax' : cause.message
    const message = `${formatPath(container.path())} cannot be stored: ${reason}`
    throw new ImportError('IMPORT_UNSUPPORTED', message, { cause })
  }
}

function writeMap(map: OrMap, { entries: before }: MapValue, { entries: after }: MapValue): void {
  for (const key of before.keys()) if (!after.has(key)) map.remove(key)
  for (const [key, value] of after) {
    const earlier = before.get(key)
    const isSameKind = earlier?.kind === value.kind
    if (value.kind === 'lww') {
      if (earlier !== undefined && !isSameKind) map.remove(key)
      if (!isSameKind || !isSameJson(earlier.json, value.json)) map.setLww(key, value.json)
    } else if (isSameKind) write(map.open(key, SPECS[value.kind]), earlier, value)
    else write(replaceMember(map, key, SPECS[value.kind]), undefined, value)
  }
}

function writeList(into: Rga, { items: before }: ListValue, { items: after }: ListValue): void {
  const origins = originsOf(before, after)
  const removed = new Set(before.keys())
  for (const [to, value] of after.entries()) {
    const from = origins[to]?.from
    if (from === undefined) continue
    removed.delete(from)
    if (value.kind !== 'lww') write(childOf(into, from) as Container, before[from], value)
  }
  const ids = into.ids()
  for (const index of [...removed].reverse()) into.delete(index)
  const insert = (index: number, values: readonly Value[]): void => {
    for (const [i, value] of values.entries()) {
      if (value.kind === 'lww') into.insert(index + i, value.json)
      else write(into.create(index + i, SPECS[value.kind]), undefined, value)
    }
  }
  arrangeElements(into, after, origins, ({ from }) => ids[from] as string, { insert })
}

/**
 * Matches elements by their identity in the source, and the rest by content: neither library can move an element, so
 * applications delete it and insert a copy.
 */
function originsOf(before: readonly Value[], after: readonly Value[]): readonly (Origin | undefined)[] {
  const earlier = new Set(before.map(({ id }) => id))
  const surviving = new Set(after.map(({ id }) => id).filter((id) => earlier.has(id)))
  const keyOf = ({ id, json }: Value) => (id !== undefined && surviving.has(id) ? { uuid: id } : json)
  return matchElements(before.map(keyOf), after.map(keyOf)).map((origin, to) => {
    const [was, now] = [origin && before[origin.from], after[to] as Value]
    // A changed value is deleted and inserted, because an assignment could win over a newer one.
    const isKept = was?.kind === now.kind && (now.kind === 'lww' ? isSameJson(was.json, now.json) : !origin?.replaces)
    return isKept ? origin : undefined
  })
}

function writeText(into: Text, before: string, after: string): void {
  for (const { at, count, inserted } of textChanges(before, after).reverse()) {
    into.delete(at, count)
    into.insert(at, inserted)
  }
}

function count(counter: PnCounter, by: number): void {
  if (by > 0) counter.increment(by)
  else if (by < 0) counter.decrement(-by)
}
