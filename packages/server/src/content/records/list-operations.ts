/** Operations that create and move the records of a list. */
import { type JsonValue, OrMap, type Rga } from '@joinery/core'
import { childOf } from '@joinery/core/internal'
import type { IdList, Operation } from '@joinery/sync'
import { array, count, fieldsIn, idsOf, onlyMembers, text } from '@joinery/sync/internal'
import { refuse, type WriteContext } from './context.ts'
import { Shape } from './shape.ts'
import { insertElement } from './write.ts'

/** Applies a list operation and returns it with ids resolved. Returns undefined if `@joinery/sync` must apply it. */
export function applyToList(list: Rga, op: Operation, context: WriteContext): Operation | undefined {
  if (op.type === 'create') return create(list, op, context)
  if (op.type === 'move') return move(list, op, context)
  return op.type === 'insert' ? insert(list, op, context) : undefined
}

function create(list: Rga, op: Operation, context: WriteContext): Operation {
  onlyMembers(op, 'values', 'types', 'index', 'after', 'before')
  // In a list of JSON objects, the application could not read a record.
  const { inner: siblings } = Shape.of(list, context)
  const isMap = list.length > 0 && childOf(list, 0) instanceof OrMap && siblings.elementType === 'ormap'
  const shape = isMap ? siblings : Shape.of(list, context, ['rga', fieldsIn(op.types ?? {})]).inner
  const { index, placed, effective } = placeIn(list, op, context)
  insertElement(list, index, { type: isMap ? 'ormap' : 'record', value: fieldsIn(op.values ?? {}), shape }, context)
  const id = list.idAt(index)
  placed([id])
  return { ...effective, id }
}

function insert(list: Rga, op: Operation, context: WriteContext): Operation | undefined {
  const { inner: shape } = Shape.of(list, context)
  const type = shape.elementType
  if (type === undefined) return undefined
  onlyMembers(op, 'values', 'index', 'after')
  const { index, placed, effective } = placeIn(list, op, context)
  const values = array(op, 'values')
  for (const [i, value] of values.entries()) insertElement(list, index + i, { type, value, shape }, context)
  placed(values.map((_, i) => list.idAt(index + i)))
  return effective
}

function move(list: Rga, op: Operation, context: WriteContext): Operation {
  onlyMembers(op, 'id', 'after', 'before')
  const id = text(op, 'id')
  const from = list.indexOf(id) ?? refuse('POSITION_INVALID', `the list has no element ${JSON.stringify(id)}`)
  if (op.after === id || op.before === id) return op
  context.seenIds?.(list).ids?.forget(id)
  const { index, placed } = placeIn(list, op, context)
  const to = from < index ? index - 1 : index
  if (to !== from) list.move(from, to)
  placed([id])
  return op
}

interface Place {
  /** The index in the current list. */
  readonly index: number
  /** Records the inserted ids in the author's view of the list, so that later indices resolve correctly. */
  readonly placed: (ids: readonly string[]) => void
  /** The operation, with any index into the author's older view replaced by an element id. */
  readonly effective: Operation
}

/** Resolves an operation's position from `index`, `after` or `before`. Defaults to the end of the list. */
function placeIn(list: Rga, op: Operation, context: WriteContext): Place {
  const seen = context.seenIds?.(list)
  if (op.index === undefined || seen === undefined) {
    const at = seen?.ids && seenIndex(seen.ids, op)
    return { index: indexIn(list, op), placed: (ids) => at === undefined || seen?.ids?.insert(at, ids), effective: op }
  }
  const [then, at] = [idsOf(seen), count(op, 'index')]
  if (at > then.length) refuse('POSITION_INVALID', `position ${at} is out of range for a list of length ${then.length}`)
  const { index: _, ...rest } = op
  const effective = { ...rest, after: at === 0 ? null : (then.at(at - 1) as JsonValue) }
  return { index: indexIn(list, effective), placed: (ids) => then.insert(at, ids), effective }
}

/** Returns an operation's index in the current list. A deleted element can still serve as an anchor. */
function indexIn(list: Rga, op: Operation): number {
  if (op.index !== undefined) return count(op, 'index')
  if (op.after === null) return 0
  const side = op.after === undefined ? 'before' : 'after'
  if (op[side] === undefined || op[side] === null) return list.length
  const id = text(op, side)
  const index = list.indexOf(id)
  return index === undefined ? list.resolveCursor(`<${id}`) : index + (side === 'after' ? 1 : 0)
}

function seenIndex(ids: IdList, { after, before }: Operation): number | undefined {
  if (typeof before === 'string') return ids.placeOf(before)
  if (typeof after !== 'string') return after === null ? 0 : ids.length
  const behind = ids.placeOf(after)
  return behind === undefined ? undefined : behind + 1
}
