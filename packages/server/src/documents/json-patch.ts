/** Computes the difference between two JSON values as a JSON Patch (RFC 6902). */
import { isSameJson, type JsonValue } from '@joinery/core'
import { difference, isObject, type JsonObject } from '@joinery/core/internal'
import type { JsonPatchOperation } from '../types.ts'

/** Replaces `count` UTF-16 code units at `index` with `value`. This is an extension to RFC 6902. */
export interface TextSplice {
  readonly op: 'splice'
  readonly path: string
  readonly index: number
  readonly count: number
  readonly value: string
}

/** Returns a patch from `before` to `after`, in time linear in their size. Common prefixes and suffixes are kept. */
export function diffJson(before: JsonValue, after: JsonValue): JsonPatchOperation[]
/** With `splices`, the patch contains only the changed part of each long string. */
export function diffJson(
  before: JsonValue,
  after: JsonValue,
  options: { readonly splices: true },
): (JsonPatchOperation | TextSplice)[]
export function diffJson(before: JsonValue, after: JsonValue, options?: object): (JsonPatchOperation | TextSplice)[] {
  const operations: JsonPatchOperation[] = []
  compare('', before, after, operations)
  return options === undefined ? operations : operations.map((operation) => spliced(before, operation))
}

/** The minimum string length for which a splice is computed. */
const SPLICED_MIN = 256

function spliced(whole: JsonValue, operation: JsonPatchOperation): JsonPatchOperation | TextSplice {
  const { op, path } = operation
  if (op !== 'replace' || typeof operation.value !== 'string' || operation.value.length < SPLICED_MIN) return operation
  const { value: after } = operation
  const before = valueAt(whole, path)
  if (typeof before !== 'string') return operation
  const { start: index, end: tail } = difference(before, after, (one, other) => one === other)
  const value = after.slice(index, after.length - tail)
  // Replace the whole string if the splice would contain a lone surrogate.
  if (/\p{Cs}/u.test(value)) return operation
  return { op: 'splice', path, index, count: before.length - index - tail, value }
}

/** Looks up a patch's path in the original value. This is safe because a patch never moves a string it replaces. */
function valueAt(whole: JsonValue, path: string): JsonValue | undefined {
  let at: JsonValue | undefined = whole
  for (const step of path.split('/').slice(1)) {
    at = (at as JsonObject | undefined)?.[step.replaceAll('~1', '/').replaceAll('~0', '~')]
  }
  return at
}

function compare(path: string, before: JsonValue, after: JsonValue, into: JsonPatchOperation[]): void {
  if (before === after) return
  if (Array.isArray(before) && Array.isArray(after)) compareLists(path, before, after, into)
  else if (isObject(before) && isObject(after)) compareObjects(path, before, after, into)
  else into.push({ op: 'replace', path, value: after })
}

function compareObjects(path: string, before: JsonObject, after: JsonObject, into: JsonPatchOperation[]): void {
  for (const name of Object.keys(before)) {
    if (!Object.hasOwn(after, name)) into.push({ op: 'remove', path: `${path}/${escaped(name)}` })
  }
  for (const [name, value] of Object.entries(after)) {
    const at = `${path}/${escaped(name)}`
    if (Object.hasOwn(before, name)) compare(at, before[name] as JsonValue, value, into)
    else into.push({ op: 'add', path: at, value })
  }
}

/** Diffs two arrays: skips their common prefix and suffix, compares pairwise, then removes or adds the remainder. */
function compareLists(
  path: string,
  before: readonly JsonValue[],
  after: readonly JsonValue[],
  into: JsonPatchOperation[],
): void {
  const { start: from, end } = difference(before, after, isSameJson)
  const [oldEnd, newEnd] = [before.length - end, after.length - end]
  const both = Math.min(oldEnd, newEnd)
  for (let i = from; i < both; i += 1) compare(`${path}/${i}`, before[i] as JsonValue, after[i] as JsonValue, into)
  for (let i = oldEnd - 1; i >= both; i -= 1) into.push({ op: 'remove', path: `${path}/${i}` })
  for (let i = both; i < newEnd; i += 1) into.push({ op: 'add', path: `${path}/${i}`, value: after[i] as JsonValue })
}

function escaped(name: string): string {
  return name.replaceAll('~', '~0').replaceAll('/', '~1')
}
