/** Applies a diff from the server to a cached document value. */
import type { JsonValue } from '@joinery/core'
import type { DocumentRecord, PackedIds } from '../outbox/records.ts'
import type { DocumentState } from '../types.ts'
import { slicePacked, unpackIds } from './packed-ids.ts'

/** A JSON Patch operation, or a `splice` that replaces a range of a text or list. */
interface Step {
  readonly op: string
  readonly path: string
  readonly value?: JsonValue
  readonly index?: number
  readonly count?: number
  readonly idRuns?: readonly PackedIds[]
}

export interface Changes {
  readonly from: number
  readonly steps: readonly Step[]
}

/** Returns the patched value and ids, or undefined if the diff is not based on the cached version. */
export function changed(
  record: DocumentRecord | undefined,
  { from, steps }: Changes,
  state: DocumentState,
): { readonly value: JsonValue; readonly ids: readonly string[] | undefined } | undefined {
  const { base, value: before } = record ?? {}
  const isKnown = base?.version === from && base.storeId === state.storeId && base.incarnation === state.incarnation
  if (!isKnown || before === undefined) return undefined
  let value = before
  let ids = record?.ids
  for (const step of steps) {
    value = patched(value, step.path.split('/').slice(1).map(unescaped), step)
    const { index = 0, count = 0, idRuns = [] } = step
    if (ids && step.op === 'splice') {
      ids = [...slicePacked(ids, 0, index), ...idRuns, ...slicePacked(ids, index + count, Infinity)]
    }
  }
  return { value, ids: ids && unpackIds(ids) }
}

const unescaped = (step: string): string => step.replaceAll('~1', '/').replaceAll('~0', '~')

/** Applies one patch operation immutably: copies the containers along its path and shares the rest. */
function patched(value: JsonValue | undefined, [name, ...rest]: readonly string[], step: Step): JsonValue {
  if (name === undefined) return step.op === 'splice' ? spliced(value, step) : (step.value as JsonValue)
  const isHere = rest.length === 0
  if (Array.isArray(value)) {
    const items = [...(value as readonly JsonValue[])]
    const at = Number(name)
    if (isHere && step.op === 'remove') items.splice(at, 1)
    else if (isHere && step.op === 'add') items.splice(at, 0, step.value as JsonValue)
    else items[at] = patched(items[at], rest, step)
    return items
  }
  const members = new Map<string, JsonValue>(Object.entries(value ?? {}))
  if (isHere && step.op === 'remove') members.delete(name)
  else members.set(name, patched(members.get(name), rest, step))
  return Object.fromEntries(members)
}

function spliced(value: JsonValue | undefined, { index = 0, count = 0, value: inserted }: Step): JsonValue {
  if (typeof value === 'string')
    return value.slice(0, index) + ((inserted ?? '') as string) + value.slice(index + count)
  const items = value as readonly JsonValue[]
  return [...items.slice(0, index), ...((inserted ?? []) as readonly JsonValue[]), ...items.slice(index + count)]
}
