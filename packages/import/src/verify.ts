/** Compares an imported document with its source. */
import { type Container, type Doc, type JsonValue, type Path, richText } from '@joinery/core'
import { below, type Found, formatPath, isList, isMap, isSameJson, jsonOf } from '@joinery/core/internal'
import { ImportError } from './errors.ts'
import { normalize } from './rich/value.ts'
import type { MapValue, Value } from './value.ts'
import { SPECS } from './write.ts'

const RICH_TEXT = richText()

/** Throws `IMPORT_DIFFERS`, with the path of the first difference. */
export function verify(doc: Pick<Doc, 'field'>, { entries }: MapValue): void {
  for (const [name, value] of entries) {
    const found = read(doc.field(name, SPECS[value.kind]), value)
    if (isSameJson(found, value.json)) continue
    const path = formatPath([name, ...firstDifference(found, value.json)])
    throw new ImportError('IMPORT_DIFFERS', `the result differs from the source at ${path}`)
  }
}

/** Reads stored data as JSON. `like` only says where to expect rich text. */
function read(found: Found, like: Value | undefined): JsonValue {
  if (like?.kind === 'json' && isMap(found)) {
    return Object.fromEntries(found.keys().map((key) => [key, read(below(found, key), like.entries.get(key))]))
  }
  if (like?.kind === 'list' && isList(found)) {
    return Array.from({ length: found.length }, (_, i) => read(below(found, i), like.items[i]))
  }
  if (like?.kind !== 'richText') return jsonOf(found) ?? null
  const json = RICH_TEXT.handle(found as Container).toJSON()
  return isSameJson(json, like.json) ? like.json : { type: 'doc', content: normalize(json.content) }
}

function firstDifference(a: unknown, b: unknown): Path {
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return []
  const [one, other] = [new Map(Object.entries(a)), new Map(Object.entries(b))]
  const key = [...one.keys(), ...other.keys()].find((name) => !isSameJson(one.get(name), other.get(name)))
  if (key === undefined) return []
  return [Array.isArray(b) ? Number(key) : key, ...firstDifference(one.get(key), other.get(key))]
}
