/** Decides whether a queued operation would mean something else without an earlier one. */
import type { JsonValue } from '@joinery/core'
import { isArray, isObject, isSameJson } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'
import { pathsOf, targetOf } from '../view/touches.ts'
import { childOf, isIndex, pointersOf } from './operation.ts'

/** @param value the document before the `earlier` operations. */
export function dependenceOn(earlier: readonly Operation[], value: JsonValue): (op: Operation) => boolean {
  const writes = earlier.flatMap((op) => scopesOf(op).map((path) => ({ path, shiftsFrom: firstShifted(op, value) })))
  return (op) =>
    scopesOf(op).some((later) =>
      writes.some(({ path, shiftsFrom }) => {
        if (!later.slice(0, path.length).every((step, i) => isSameJson(path[i], step))) return false
        const index = later[path.length]
        return typeof index !== 'number' || index >= shiftsFrom
      }),
    )
}

/** Returns the first index of its list that an operation can affect. */
function firstShifted(outer: Operation, value: JsonValue): number {
  const { op, path } = targetOf(outer)
  if (typeof op.index === 'number') return op.index
  const list = path.reduce<JsonValue | undefined>(childOf, value)
  const isAppend = op.type === 'create' && op.after === undefined && op.before === undefined
  return isAppend && isArray(list) ? list.length : 0
}

/** Like `pathsOf`, but looks into patches. A step within a list counts for the whole list. */
export function scopesOf(outer: Operation): (readonly JsonValue[])[] {
  const { op, path } = targetOf(outer)
  if (op.type === 'merge' && isObject(op.value)) return Object.keys(op.value).map((key) => [...path, key])
  if (op.type !== 'patch') return pathsOf(outer)
  return pointersOf(op).map((steps) => {
    const inList = steps.findIndex((step) => step === '-' || isIndex(step))
    return [...path, ...(inList < 0 ? steps : steps.slice(0, inList))]
  })
}
