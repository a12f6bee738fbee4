/** Reads what lists show and search of a document. Servers and clients must agree on the results. */
import { type Container, type JsonValue, tags } from '@joinery/core'
import { childOf, isArray, isObject, isUnwritten, tagOf, truncate } from '@joinery/core/internal'
import { listLimits } from './limits.ts'
import type { ListedValue, PlainValue } from './list-query.ts'
import { plainValueOf } from './plain-value.ts'

/** Returns a root field of a document. */
export type FindField = (name: string) => Container | undefined

const RICH_TEXT_PARTS = ['text', 'formats', 'containers']

/** Returns what a list shows for a root field or a path: a plain value, an array of them, or null. */
export function listedValueOf(find: FindField, name: string): ListedValue {
  const field = find(name)
  if (field !== undefined && tagOf(field) === tags.text) return plainValueOf(field)
  const value = valueAt(find, name)
  if (typeof value === 'string') return truncate(value, listLimits.shownUnitsMax)
  if (!isArray(value)) return isPlain(value) ? value : null
  const elements = value.filter(isPlain).slice(0, listLimits.shownElementsMax)
  const shown = elements.map((each) => (typeof each === 'string' ? truncate(each, listLimits.elementUnitsMax) : each))
  return shown.length === 0 ? null : shown
}

/** Returns all text in a root field or at a path, with one line for each string. */
export function searchedTextOf(find: FindField, name: string): string {
  const value = valueAt(find, name)
  return truncate(typeof value === 'number' ? `${value}` : stringsIn(value).join('\n'), listLimits.searchedUnitsMax)
}

/** A root field whose name contains a period takes precedence over a path. */
function valueAt(find: FindField, name: string): JsonValue | undefined {
  const [first = '', ...steps] = isWritten(find(name)) ? [name] : name.split('.')
  const field = find(first)
  return isWritten(field) ? follow(jsonOf(field), steps) : undefined
}

const isWritten = (field: Container | undefined): field is Container => field !== undefined && !isUnwritten(field)

/** Skips the formats of a rich text, which can be larger than the text. */
function jsonOf(field: Container): JsonValue {
  const text = tagOf(field) === tags.struct && childOf(field, 'formats') ? childOf(field, 'text') : undefined
  return text !== undefined && tagOf(text) === tags.text ? { text: text.toJSON() } : field.toJSON()
}

/** A path applies to each element of an array and each node of a tree. The step `*` means each value of a map. */
function follow(value: JsonValue | undefined, steps: readonly string[]): JsonValue | undefined {
  const [step, ...rest] = steps
  if (isArray(value)) return value.flatMap(withDescendants).flatMap((each) => follow(each, steps) ?? [])
  if (!isObject(value)) return step === undefined ? value : undefined
  if (step === undefined) return richTextIn(value) ?? value
  if (step === '*') return follow(Object.values(value), rest)
  return Object.hasOwn(value, step) ? follow(value[step], rest) : undefined
}

/** Flattens a tree node, and leaves out its id. */
function withDescendants(value: JsonValue): JsonValue[] {
  if (!isObject(value) || typeof value.id !== 'string' || !isArray(value.children)) return [value]
  const { id: _, children, ...fields } = value
  return [fields, ...children.flatMap(withDescendants)]
}

/** Returns the plain text of a rich text's stored form. */
function richTextIn(value: Readonly<Record<string, JsonValue>>): string | undefined {
  const { text } = value
  if (typeof text !== 'string' || !Object.keys(value).every((name) => RICH_TEXT_PARTS.includes(name))) return undefined
  return text.replace(/[\n\u2028\ufffc]+/g, '\n').trim()
}

function stringsIn(value: JsonValue | undefined): string[] {
  if (typeof value === 'string') return [value]
  if (isArray(value)) return value.flatMap(withDescendants).flatMap(stringsIn)
  return isObject(value) ? stringsIn(richTextIn(value) ?? Object.values(value)) : []
}

const isPlain = (value: JsonValue | undefined): value is Exclude<PlainValue, null> =>
  value !== undefined && typeof value !== 'object'
