/**
 * Overwrites a container with a value. Resettable types are cleared with an observed reset and then written. Other
 * types are brought to the value with their own operations, where that is possible.
 */
import {
  BoundedCounter,
  type Container,
  DisableWinsFlag,
  EnableWinsFlag,
  GCounter,
  GSet,
  Json,
  type JsonValue,
  LwwRegister,
  MvRegister,
  normalizeJson,
  OrMap,
  OrSet,
  PnCounter,
  Rga,
  Text,
  Tree,
  TwoPhaseSet,
} from '@joinery/core'
import { below, fits } from '@joinery/core/internal'
import { mapErrors, type OperationContext } from './apply-operation.ts'
import { OperationError } from './errors.ts'
import { writeTree } from './tree-operations.ts'

/** Throws `VALUE_INVALID` for a value of the wrong type, or `VALUE_UNREACHABLE` if no operations produce it. */
export function writeValue(target: Container, value: JsonValue, context: OperationContext): void {
  mapErrors(() => write(target, value, context))
}

function write(target: Container, value: JsonValue, context: OperationContext): void {
  const { node } = context
  if (target instanceof LwwRegister || target instanceof MvRegister) target.set(value, { replica: node })
  else if (target instanceof OrSet) {
    const elems = arrayOf(value)
    target.observedReset()
    for (const elem of elems) target.add(elem)
  } else if (target instanceof TwoPhaseSet) moveTo(target, arrayOf(value))
  else if (target instanceof GSet) growTo(target, arrayOf(value))
  else if (target instanceof GCounter || target instanceof PnCounter || target instanceof BoundedCounter) {
    if (target instanceof BoundedCounter) context.onRights?.()
    countTo(target, numberOf(value))
  } else if (target instanceof EnableWinsFlag || target instanceof DisableWinsFlag) {
    if (booleanOf(value)) target.enable()
    else target.disable()
  } else if (target instanceof OrMap) writeMap(target, objectOf(value), node)
  else if (target instanceof Tree) {
    writeTree(target, value, context, (field, inner) => write(field, inner, context))
  } else writeSequence(target, value)
}

/**
 * Writes properties as plain values, which are read with `getLww`. An existing map, list or text is updated with a diff
 * instead, so that it keeps merging with concurrent edits.
 */
function writeMap(map: OrMap, members: { readonly [key: string]: JsonValue }, node: string): void {
  const kept = new Set(
    map.keys().filter((key) => Object.hasOwn(members, key) && fits(below(map, key), members[key] as JsonValue)),
  )
  if (kept.size === 0) map.observedReset()
  else for (const key of map.keys()) if (!kept.has(key)) map.remove(key)
  for (const [key, item] of Object.entries(members)) {
    if (kept.has(key)) new Json(map).set([key], item)
    else map.setLww(key, item, { replica: node })
  }
}

function writeSequence(target: Container, value: JsonValue): void {
  if (target instanceof Rga) {
    const items = arrayOf(value)
    target.observedReset()
    target.insertAll(0, items)
  } else if (target instanceof Text) {
    if (typeof value !== 'string') mistyped('a string')
    target.observedReset()
    target.insert(0, value)
  } else throw new OperationError('OP_INVALID', 'this container cannot be written as a whole')
}

function growTo(set: GSet, elems: readonly JsonValue[]): void {
  for (const elem of elems) set.add(elem)
  // The set now contains every wanted element, so it equals the value unless it has extra elements.
  if (set.size !== distinct(elems).size) unreachable('cannot remove an element from a G-Set')
}

/** Returns the distinct elements as canonical JSON strings. */
function distinct(elems: readonly JsonValue[]): Set<string> {
  return new Set(elems.map(canonical))
}

function canonical(elem: JsonValue): string {
  return JSON.stringify(normalizeJson(elem))
}

function moveTo(set: TwoPhaseSet, elems: readonly JsonValue[]): void {
  if (elems.some((elem) => set.wasRemoved(elem))) unreachable('cannot re-add an element removed from a 2P-Set')
  const wanted = distinct(elems)
  for (const elem of [...set.values()]) if (!wanted.has(canonical(elem))) set.remove(elem)
  for (const elem of elems) set.add(elem)
}

function countTo(counter: GCounter | PnCounter | BoundedCounter, value: number): void {
  const by = value - counter.value
  if (!Number.isSafeInteger(by)) unreachable('the difference from the current value must be a safe integer')
  if (by > 0) counter.increment(by)
  else if (by < 0) {
    if (counter instanceof GCounter) unreachable('a G-Counter cannot decrease')
    if (counter instanceof BoundedCounter && -by > counter.rights()) unreachable('decrement exceeds replica quota')
    counter.decrement(-by)
  }
}

function unreachable(message: string): never {
  throw new OperationError('VALUE_UNREACHABLE', message)
}

function mistyped(wanted: string): never {
  throw new OperationError('VALUE_INVALID', `the value for the target container must be ${wanted}`)
}

function arrayOf(value: JsonValue): readonly JsonValue[] {
  return Array.isArray(value) ? value : mistyped('an array')
}

function objectOf(value: JsonValue): { readonly [key: string]: JsonValue } {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) mistyped('an object')
  return value as { readonly [key: string]: JsonValue }
}

function numberOf(value: JsonValue): number {
  return typeof value === 'number' && Number.isSafeInteger(value) ? value : mistyped('a safe integer')
}

function booleanOf(value: JsonValue): boolean {
  return typeof value === 'boolean' ? value : mistyped('true or false')
}
