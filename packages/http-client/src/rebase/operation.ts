/** Translates the positions of an operation from the value that its author saw to a later value. */
import type { JsonValue } from '@joinery/core'
import { isArray, isObject, isSameJson } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'
import { childOf, isIndex, pointersOf } from '../view/positions.ts'
import { type Alignment, alignLists, alignTexts } from './align.ts'

type Value = JsonValue | undefined
type Elements = string | readonly JsonValue[]

interface Place {
  readonly path: readonly JsonValue[]
  readonly before: Value
  readonly after: Value
}

/** Returns undefined if the operation's target cannot be identified in `after`. */
export function rebaseOperation(op: Operation, before: Value, after: Value): Operation | undefined {
  if (isArray(op.path)) {
    const { path, ...rest } = op
    const place = follow(path as readonly JsonValue[], before, after)
    const rebased = place && rebaseOperation(rest, place.before, place.after)
    return place && rebased && { ...rebased, path: place.path }
  }
  if (isObject(op.op)) {
    const inner = rebaseOperation(op.op, childOf(before, op.key), childOf(after, op.key))
    return inner && { ...op, op: inner }
  }
  // The steps of a JSON Patch depend on each other, so it is kept only if none of its targets has moved.
  if (pointersOf(op).some((steps) => follow(steps, before, after)?.path.join() !== steps.join())) return undefined
  if (typeof op.index !== 'number' || !hasElements(before) || isSameJson(after, before)) return op
  return op.index > before.length ? op : rebaseIndex(op, before, hasElements(after) ? after : before.slice(0, 0))
}

function rebaseIndex(op: Operation, before: Elements, after: Elements): Operation | undefined {
  if (typeof before !== typeof after) return undefined
  const alignment = isArray(before) ? alignLists(before, after as JsonValue[]) : alignTexts(before, after as string)
  const index = op.index as number
  if (op.type !== 'delete') {
    // Content does not tell which of two elements has moved, so the insertion must keep its side of all of them.
    const gap = alignment.slice(0, index).reduce<number>((end, to = -1) => Math.max(end, to + 1), 0)
    if (alignment.slice(index).some((to) => isFound(to) && to < gap)) return undefined
    const lostSpace = typeof after === 'string' && before[index - 1] === ' ' && !isFound(alignment[index - 1])
    return { ...op, index: lostSpace ? wordStartFrom(after, gap) : gap }
  }
  const range = deletedRange(alignment, index, index + Number(op.count ?? 1), before, after)
  return range && { ...op, ...range }
}

/** Returns the position after the nearest surviving predecessor. */
const gapAt = (alignment: Alignment, index: number): number => (alignment.slice(0, index).findLast(isFound) ?? -1) + 1

/**
 * Moves an insertion that began a word out of another word. A diff cannot tell which space went with a removed word,
 * and may match letters by chance. The length is limited because some scripts have no spaces.
 */
function wordStartFrom(text: string, index: number): number {
  if (!/\S/.test(text[index - 1] ?? '')) return index
  return index + (/^\S{0,30} /.exec(text.slice(index))?.[0].length ?? 0)
}

/** Returns the remains of a range, unless they are no longer adjacent, or an element may have been rewritten. */
function deletedRange(alignment: Alignment, from: number, end: number, before: Elements, after: Elements) {
  const targets = alignment.slice(from, end)
  if (targets.some((to, i) => isFound(to) && !hasSameText(before[from + i], after[to]))) return undefined
  const found = targets.filter(isFound).sort((a, b) => a - b)
  const start = gapAt(alignment, from)
  const room = (alignment.slice(end).find(isFound) ?? after.length) - start
  const missing = new Set(targets.flatMap((to, i) => (isFound(to) ? [] : [before[from + i]])))
  if (missing.size > 0 && (room > found.length || mayHaveMoved(missing, alignment, after))) return undefined
  const [index = start] = found
  return found.every((to, i) => to === index + i) ? { index, count: found.length } : undefined
}

function mayHaveMoved(missing: ReadonlySet<Value>, alignment: Alignment, after: Elements): boolean {
  const matched = new Set(alignment)
  return typeof after === 'string' && after.split('').some((unit, i) => !matched.has(i) && missing.has(unit))
}

/** A record with other strings may be another record, which must not be deleted. */
function hasSameText(before: Value, after: Value): boolean {
  if (!isObject(before) || !isObject(after)) return isSameJson(before, after ?? null)
  if (before.id !== undefined) return isSameJson(after.id, before.id)
  return Object.entries(before).every(([key, value]) => typeof value !== 'string' || value === after[key])
}

function follow(steps: readonly JsonValue[], before: Value, after: Value): Place | undefined {
  const [step, ...rest] = steps
  if (step === undefined) return { path: [], before, after }
  const isPosition = isArray(before) && isIndex(step) && Number(step) < before.length
  const next = isPosition ? alignLists(before, isArray(after) ? after : [])[Number(step)] : step
  if (next === undefined) return undefined
  const place = follow(rest, childOf(before, step), childOf(after, next))
  return place && { ...place, path: [next, ...place.path] }
}

const isFound = (index: number | undefined): index is number => index !== undefined
const hasElements = (value: Value): value is Elements => typeof value === 'string' || isArray(value)
