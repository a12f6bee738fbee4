/**
 * A map operation needs the version at `since` to translate indices, and to merge a record with concurrent edits. It
 * can do without that version if nobody has changed those arrays and records.
 */
import { type Container, counterpart, type Doc, type Dot, type JsonValue, OrMap, Rga, Struct } from '@joinery/core'
import { childOf, isArray, isObject, isSameJson, type JsonObject, tagsOfValue } from '@joinery/core/internal'
import type { DocumentType, Operation } from '@joinery/sync'
import { tokensOf } from '../records/pointers.ts'
import { pointersOf } from '../records/typed-values.ts'
import { innermost, stepsOf, targetOf } from './whole-values.ts'

/** Whether a map value is still the one that the request's author saw. */
type IsUnchanged = (value: Container | undefined) => boolean

/** Compares values with `past`, or, if that version is compacted, checks that the author saw their latest edits. */
export function unchangedSince(past: Doc | undefined, saw: (dot: Dot) => boolean): IsUnchanged {
  const known = new Map<Container, boolean>()
  return (value) => {
    if (value === undefined) return true
    const isUnchanged =
      known.get(value) ??
      (past ? isSameJson(counterpart(value, past)?.toJSON(), value.toJSON()) : tagsOfValue(value).every(saw))
    known.set(value, isUnchanged)
    return isUnchanged
  }
}

/** The innermost map value that an edit reaches through maps alone. */
interface Use {
  readonly map: OrMap
  readonly key: string
  /** The rest of the edit's path, inside the value. */
  readonly inside: readonly string[]
  /** `blind` does not depend on the former value, and `tested` has a `test` step that identifies its element. */
  readonly kind: 'blind' | 'tested' | 'dependent'
}

/** Whether an operation has indices or writes records, but means the same in the current document as at `since`. */
export function isUnaffected(doc: Doc, type: DocumentType, op: Operation, isUnchanged: IsUnchanged): boolean {
  const map = targetOf(doc, type, op)
  if (!(map instanceof OrMap) || stepsOf(type, op).some((step) => typeof step === 'number')) return false
  const uses = usesOf(map, innermost(op))
  if (!uses.some(needsVersion)) return false
  const needed = uses.filter((use) => use.kind === 'dependent' || (use.kind === 'blind' && needsVersion(use)))
  return needed.every((use) => isUnchanged(childOf(use.map, use.key)))
}

function needsVersion({ map, key, inside: [token = ''] }: Use): boolean {
  const value = childOf(map, key)
  return value instanceof Struct || (value instanceof Rga && isIndex(token))
}

const isIndex = (token: string): boolean => /^\d+$/.test(token)

function usesOf(map: OrMap, op: Operation): Use[] {
  const whole = (key: string): Use => ({ map, key, inside: [], kind: 'dependent' })
  if (op.type === 'set') return [whole(`${op.key}`)]
  if (op.type === 'merge') return isObject(op.value) ? Object.keys(op.value).map(whole) : []
  const steps = isArray(op.patch) ? op.patch.filter(isObject) : []
  const tested = new Set(steps.filter((step) => step.op === 'test').map((step) => step.path))
  return steps.flatMap((step) =>
    pointersOf(step).flatMap((pointer) =>
      pointer === '' ? map.keys().map(whole) : useAt(map, tokensOf(pointer), kindOf(step, pointer, tested)),
    ),
  )
}

function kindOf({ op }: JsonObject, pointer: string, tested: ReadonlySet<JsonValue | undefined>): Use['kind'] {
  const [element, array] = /^(.*)\/\d+(?=\/|$)/.exec(pointer) ?? []
  if (element === undefined) return op === 'add' || op === 'replace' || op === 'test' ? 'blind' : 'dependent'
  // A matching id says nothing about the other members, so it does not cover replacing the whole element.
  const guards = op === 'replace' && pointer === element ? [array, element] : [array, element, `${element}/id`]
  return guards.some((guard) => tested.has(guard)) ? 'tested' : 'dependent'
}

function useAt(map: OrMap, [key = '', ...inside]: readonly string[], kind: Use['kind']): Use {
  const value = childOf(map, key)
  return value instanceof OrMap && inside.length > 0 ? useAt(value, inside, kind) : { map, key, inside, kind }
}
