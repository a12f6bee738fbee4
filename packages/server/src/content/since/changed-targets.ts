/** Detects operations that target a record which was added, moved or deleted after `since`. */
import { Container, counterpart, type Doc, isSameJson, type JsonValue, OrMap, Rga, Struct, Tree } from '@joinery/core'
import { type Found, isArray, isObject } from '@joinery/core/internal'
import type { DocumentType, Operation } from '@joinery/sync'
import { childAt, tokensOf } from '../records/pointers.ts'
import { holdsTyped, setsContainer } from '../records/typed-values.ts'
import { withMembers } from './edits.ts'
import { innermost, setsRecord, stepsOf, targetOf } from './whole-values.ts'

/** Whether an operation targets a list element or tree node that was deleted after `since`. */
export function namesDeleted(present: Doc, past: Doc, type: DocumentType, op: Operation): boolean {
  const { type: kind, id: named = null } = innermost(op)
  let at: Found = past.find([])
  for (const step of [...stepsOf(type, op), ...(kind === 'move' || kind === 'delete' ? [named] : [])]) {
    const element = childAt(at, step)
    const id = element instanceof Struct ? element.id : step
    if (at instanceof Rga && typeof id === 'string' && at.indexOf(id) !== undefined) {
      const list = counterpart(at, present)
      if (!(list instanceof Rga) || list.indexOf(id) === undefined) return true
    }
    if (at instanceof Tree && element !== undefined && !childAt(counterpart(at, present), step)) return true
    at = element
  }
  return false
}

/** Whether an operation positions a tree node relative to a node whose ancestors changed after `since`. */
export function namesMoved(present: Doc, past: Doc, type: DocumentType, op: Operation): boolean {
  const { before, parent } = innermost(op)
  const anchor = before ?? parent
  if (typeof anchor !== 'string') return false
  const then = targetOf(past, type, op)
  if (!(then instanceof Tree) || !then.has(anchor)) return false
  const now = counterpart(then, present)
  const pathIn = (tree: Tree): string[] => tree.pathTo(anchor).map(({ id }) => id)
  return !(now instanceof Tree && now.has(anchor) && isSameJson(pathIn(now), pathIn(then)))
}

export interface Versions {
  readonly present: Doc
  readonly past: Doc
  /** A copy of `past` with the request's earlier operations applied, or `past` itself if no copy was made. */
  readonly seen: Doc
}

export interface Parts {
  /** The edits that overwrite values added after `since`. Applying them to the offline copy would create duplicates. */
  readonly newer?: Operation
  readonly rest?: Operation
}

export function splitNewer(versions: Versions, type: DocumentType, op: Operation): Parts {
  const { type: kind, id = null, key = null, value, patch } = innermost(op)
  const steps = stepsOf(type, op)
  const isNewer = (...keys: JsonValue[]): boolean => leadsToNewer(versions, [...steps, ...keys])
  if (kind === 'create' && isNewer(id)) return { newer: op }
  if (kind === 'set' && setsNewerContainer(versions, type, op)) return { newer: op }
  if (kind === 'set')
    return (setsRecord(op) ? isNewer() : isObject(value) && isNewer(key)) ? { newer: op } : { rest: op }
  if (kind === 'merge' && isObject(value)) {
    const members = Object.entries(value)
    const part = (some: typeof members): Operation => withMembers(op, { value: Object.fromEntries(some) })
    return split(op, members, ([name, member]) => member !== null && isNewer(name), part)
  }
  // A `move` or `copy` step involves two keys, so the patch cannot be split by key.
  if (!isArray(patch) || !patch.every(isObject) || patch.some(({ from }) => from !== undefined)) return { rest: op }
  const keyOf = (step: Operation): JsonValue => tokensOf(`${step.path}`)[0] ?? null
  const added = patch.filter((step) => step.op === 'add' && tokensOf(`${step.path}`).length === 1)
  const keys = new Set(added.map(keyOf).filter((name) => isNewer(name)))
  const part = (some: Operation[]): Operation => withMembers(op, { patch: some })
  return split(op, patch, (step) => keys.has(keyOf(step)), part)
}

function setsNewerContainer({ present, past, seen }: Versions, type: DocumentType, op: Operation): boolean {
  const map = targetOf(seen, type, op)
  const isIn = (doc: Doc): boolean =>
    setsContainer(map ? counterpart(map, doc) : targetOf(doc, type, op), innermost(op))
  return isIn(present) && !isIn(seen) && !isIn(past)
}

function split<T>(
  op: Operation,
  all: readonly T[],
  isNewer: (one: T) => boolean,
  part: (some: T[]) => Operation,
): Parts {
  const [newer, rest]: [T[], T[]] = [[], []]
  for (const one of all) (isNewer(one) ? newer : rest).push(one)
  if (newer.length === 0) return { rest: op }
  return rest.length === 0 ? { newer: op } : { newer: part(newer), rest: part(rest) }
}

/** Whether a path leads to or through a typed collection value that was added after `since`. */
function leadsToNewer({ present, past, seen }: Versions, steps: readonly JsonValue[]): boolean {
  let [at, known] = [seen.find([]) as Container, 0]
  for (const step of steps) {
    const next = childAt(at, step)
    if (!(next instanceof Container)) break
    at = next
    known += 1
  }
  const rest = steps.slice(known)
  // If the value existed at `since`, it is missing only because this request removed it, so it is not newer.
  if (rest.length === 0 || childAt(counterpart(at, past), rest[0] ?? null) !== undefined) return false
  let now = counterpart(at, present)
  for (const [index, step] of rest.entries()) {
    // An index can only refer to an element that the author has seen.
    if (now === undefined || typeof step !== 'string') return false
    const child = childAt(now, step)
    const isValue = child instanceof Struct || (index === rest.length - 1 && holdsTyped(child))
    if (isValue && [OrMap, Rga, Tree].some((type) => now instanceof type)) return true
    now = child
  }
  return false
}
