/**
 * Insertions and deletions in lists and texts. Elements are addressed by id, or by index in the version that the author
 * saw. Indices are translated through that version's ids, which are updated after each operation.
 */
import { type JsonValue, Rga, type Text } from '@joinery/core'
import { insertTyped } from '@joinery/core/internal'
import { OperationError } from './errors.ts'
import type { IdList } from './id-list.ts'
import { array, count, invalid, kindOf, member, type Operation, onlyMembers, text } from './operation.ts'

/** The element ids of a sequence in the older version that an operation's author saw. */
export interface SeenIds {
  /** The ids, updated after each operation. Undefined if that version was compacted, so indices cannot be used. */
  readonly ids: IdList | undefined
  /** True if the sequence did not exist in the author's version. */
  readonly isNew?: boolean
}

type Sequence = Rga | Text

/**
 * @param seen absent if the author saw the current state.
 * @returns the effective operation, with translated indices replaced by element ids.
 */
export function applySequenceOperation(target: Sequence, op: Operation, seen: SeenIds | undefined): Operation {
  const kind = kindOf(op)
  if (kind === 'insert') return insert(target, op, seen)
  if (kind === 'delete') return remove(target, op, seen)
  return invalid(`unknown list or text operation "${kind}"`)
}

function insert(target: Sequence, op: Operation, seen: SeenIds | undefined): Operation {
  onlyMembers(op, 'index', 'after', target instanceof Rga ? 'values' : 'text')
  if ('after' in op) {
    const after = member(op, 'after')
    if (after !== null && typeof after !== 'string') invalid('"after" must be an element id, or null for the start')
    const ids = insertAfter(target, op, after)
    const behind = after === null ? -1 : seen?.ids?.placeOf(after)
    if (behind !== undefined) seen?.ids?.insert(behind + 1, ids)
    return op
  }
  const index = count(op, 'index')
  if (seen === undefined) {
    if (target instanceof Rga) target.insertAll(index, array(op, 'values'))
    else insertTyped(target, index, text(op, 'text'))
    return op
  }
  const ids = idsOf(seen)
  if (index > ids.length) outside(index, ids.length)
  const after = index === 0 ? null : (ids.at(index - 1) as string)
  ids.insert(index, insertAfter(target, op, after))
  const { index: _, ...rest } = op
  return { ...rest, after }
}

function insertAfter(target: Sequence, op: Operation, after: string | null): string[] {
  return target instanceof Rga
    ? target.insertAllAfter(after ?? undefined, array(op, 'values'))
    : target.insertAfter(after ?? undefined, text(op, 'text'))
}

function remove(target: Sequence, op: Operation, seen: SeenIds | undefined): Operation {
  onlyMembers(op, 'index', 'count', 'ids')
  if ('ids' in op) {
    for (const id of array(op, 'ids')) removeId(target, id, seen)
    return op
  }
  const index = count(op, 'index')
  const size = count(op, 'count', 1)
  if (seen === undefined) {
    target.delete(index, size)
    return op
  }
  const then = idsOf(seen)
  if (index + size > then.length) outside(index + size, then.length)
  const ids = then.remove(index, size)
  for (const id of ids) target.deleteById(id)
  const { index: _, count: __, ...rest } = op
  return { ...rest, ids }
}

function removeId(target: Sequence, id: JsonValue, seen: SeenIds | undefined): void {
  if (typeof id !== 'string') invalid('"ids" must be an array of element ids')
  target.deleteById(id)
  seen?.ids?.forget(id)
}

export function idsOf({ ids }: SeenIds): IdList {
  if (ids === undefined) throw new OperationError('SINCE_COMPACTED', 'cannot resolve an index: "since" is too old')
  return ids
}

function outside(position: number, length: number): never {
  throw new OperationError('POSITION_INVALID', `position ${position} is out of bounds (length ${length})`)
}
