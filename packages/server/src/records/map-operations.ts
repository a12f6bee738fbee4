/** Operations on a map whose values are records. Those of `@joinery/sync` would write plain values or maps instead. */
import { Doc, type JsonValue, type OrMap, Struct, specOf } from '@joinery/core'
import { childOf, isObject } from '@joinery/core/internal'
import { newActor } from '@joinery/core/system'
import { applyOperation, type Operation } from '@joinery/sync'
import { array, fieldsIn, member, onlyMembers, text } from '@joinery/sync/internal'
import { isTransfer } from '../rich-text/content.ts'
import { copiesIn, withCopies } from '../rich-text/copies.ts'
import { refuse, type WriteContext } from './context.ts'
import { mergePatch, mergeRecord } from './patch.ts'
import { Shape } from './shape.ts'
import { removeKey, writeKey } from './write.ts'

/** Returns false for another map, and for an operation that needs no types. */
export function applyToMap(map: OrMap, op: Operation, context: WriteContext): boolean {
  if (op.type !== 'set' && op.type !== 'merge' && op.type !== 'patch') return false
  const { inner: shape } = Shape.of(map, context)
  if (shape.elementType !== 'record') return false
  if (op.type === 'patch') patch(map, op, shape, context)
  else if (op.type === 'merge') {
    onlyMembers(op, 'value')
    for (const [key, value] of Object.entries(fieldsIn(member(op, 'value')))) mergeKey(map, key, value, shape, context)
  } else {
    onlyMembers(op, 'key', 'value', 'ts_unix_ns')
    const [key, value] = [text(op, 'key'), member(op, 'value')]
    if (!isObject(value)) return false
    writeKey(map, key, { type: 'record', value, shape }, context)
  }
  return true
}

function mergeKey(map: OrMap, key: string, value: JsonValue, shape: Shape, context: WriteContext): void {
  const present = childOf(map, key)
  if (value === null) removeKey(map, key, context)
  else if (present instanceof Struct && isObject(value) && !shape.isRichTextFor(value)) {
    mergeRecord(present, value, shape, context)
  } else {
    const whole = mergePatch(map.getLww(key) as JsonValue | undefined, value)
    writeKey(map, key, { type: 'record', value: whole, shape }, context)
  }
}

/** Applies a JSON Patch to plain copies of the records that it names, and writes the difference. */
function patch(map: OrMap, op: Operation, shape: Shape, context: WriteContext): void {
  const pointers = array(op, 'patch')
    .flatMap((step) => (isObject(step) ? [step.path, step.from] : []))
    .filter((pointer) => typeof pointer === 'string')
  if (context.past !== undefined && pointers.some((pointer) => /^\/[^/]*\/.*\/\d+(?:\/|$)/.test(pointer))) {
    refuse('OP_INVALID', 'with an earlier "since", a patch cannot have an index within a record: use "path" instead')
  }
  const keyOf = (pointer: string): string => (pointer.split('/')[1] ?? '').replaceAll('~1', '/').replaceAll('~0', '~')
  const keys = new Set(pointers.includes('') ? map.keys() : pointers.map(keyOf))
  const scratch = new Doc({ actor: newActor('patch'), incarnation: 'patch' })
  const copy = scratch.field('copy', specOf<OrMap>('ormap'))
  const { node, nowMicros, driftMsMax } = context
  scratch.change(() => {
    for (const key of keys) if (map.has(key)) copy.setLww(key, childOf(map, key)?.toJSON() ?? null)
    applyOperation(copy, op, { node, nowMicros, driftMsMax })
  })
  const copies = array(op, 'patch').some(isTransfer) ? [...keys].flatMap((key) => copiesIn(childOf(map, key))) : []
  for (const [key, patched] of Object.entries(copy.toJSON())) {
    const value = withCopies(patched as JsonValue, childOf(map, key)?.toJSON(), copies)
    writeKey(map, key, { type: 'record', value, shape }, context)
  }
  for (const key of keys) if (!copy.has(key)) removeKey(map, key, context)
}
