/**
 * Applies a JSON operation, as used by the HTTP API, to a container inside a change. Operations add no merge rules:
 * each is one call to a mutator of the container.
 */
import {
  BoundedCounter,
  type Container,
  CoreError,
  DisableWinsFlag,
  EnableWinsFlag,
  GCounter,
  GSet,
  LwwRegister,
  MvRegister,
  OrMap,
  OrSet,
  PnCounter,
  parseActorId,
  Rga,
  Text,
  Tree,
  TwoPhaseSet,
} from '@joinery/core'
import { containerSpec } from '@joinery/core/internal'
import { OperationError, type OperationErrorCode } from './errors.ts'
import { applyJsonPatch, applyMergePatch } from './json-patches.ts'
import {
  array,
  count,
  invalid,
  kindOf,
  member,
  type Operation,
  onlyMembers,
  operation,
  operationType,
  type StampContext,
  stampOf,
  text,
} from './operation.ts'
import { applySequenceOperation, type SeenIds } from './sequence-operations.ts'
import { applyTreeOperation } from './tree-operations.ts'

/** What is needed to interpret the operations of one request, such as who sent them and when. */
export interface OperationContext extends StampContext {
  /** Returns a sequence's element ids as the client last saw them. Must return the same object throughout a request. */
  readonly seenIds?: (sequence: Rga | Text) => SeenIds
  /** Called before any operation on a bounded counter, since each one gains or spends decrement rights. */
  readonly onRights?: () => void
}

/** Maps core error codes to API error codes. */
const coreCodes: Partial<Record<string, OperationErrorCode>> = {
  CORE_VALUE_INVALID: 'VALUE_INVALID',
  CORE_LIMIT_EXCEEDED: 'LIMIT_EXCEEDED',
  CORE_POSITION_INVALID: 'POSITION_INVALID',
  CORE_PRECONDITION_FAILED: 'PRECONDITION_FAILED',
  CORE_SCHEMA_INVALID: 'OP_INVALID',
  CORE_ID_INVALID: 'OP_INVALID',
}

/** Runs a function that calls core, and turns its errors into `OperationError`. */
export function mapErrors<R>(run: () => R): R {
  try {
    return run()
  } catch (error) {
    const code = error instanceof CoreError ? coreCodes[error.code] : undefined
    if (code === undefined) throw error
    throw new OperationError(code, (error as CoreError).message, { cause: error })
  }
}

/**
 * Applies an operation. Throws `OperationError`, which rolls back the caller's change.
 * @returns the effective operation, with translated indices replaced by element ids.
 */
export function applyOperation(target: Container, op: Operation, context: OperationContext): Operation {
  return mapErrors(() => dispatch(target, op, context))
}

function dispatch(target: Container, op: Operation, context: OperationContext): Operation {
  if (target instanceof Rga || target instanceof Text) {
    return applySequenceOperation(target, op, context.seenIds?.(target))
  }
  if (target instanceof OrMap) return applyMapOperation(target, op, context)
  if (target instanceof Tree) {
    return applyTreeOperation(target, op, context, (inner, nested) => dispatch(inner, nested, context))
  }
  applySimple(target, op, context)
  return op
}

function applySimple(target: Container, op: Operation, context: OperationContext): void {
  if (target instanceof LwwRegister || target instanceof MvRegister) setRegister(target, op, context)
  else if (target instanceof OrSet || target instanceof TwoPhaseSet || target instanceof GSet)
    applySetOperation(target, op)
  else if (target instanceof EnableWinsFlag || target instanceof DisableWinsFlag) applyFlagOperation(target, op)
  else if (target instanceof GCounter || target instanceof PnCounter) applyCounterOperation(target, op)
  else if (target instanceof BoundedCounter) applyBoundedOperation(target, op, context)
  else invalid('an operation must target a single field: specify it in "path"')
}

function setRegister(target: LwwRegister | MvRegister, op: Operation, context: OperationContext): void {
  if (kindOf(op) !== 'set') invalid(`unknown register operation "${kindOf(op)}"`)
  onlyMembers(op, 'set', 'ts_unix_ns')
  target.set(member(op, 'set'), stampOf(op, context))
}

function applySetOperation(target: OrSet | TwoPhaseSet | GSet, op: Operation): void {
  const kind = kindOf(op)
  onlyMembers(op, 'elem')
  const elem = member(op, 'elem')
  if (kind === 'add') target.add(elem)
  else if (kind === 'remove' && (target instanceof OrSet || target instanceof TwoPhaseSet)) target.remove(elem)
  else invalid(`this set does not support the operation "${kind}"`)
}

function applyFlagOperation(target: EnableWinsFlag | DisableWinsFlag, op: Operation): void {
  const kind = kindOf(op)
  onlyMembers(op)
  if (kind === 'enable') target.enable()
  else if (kind === 'disable') target.disable()
  else invalid(`unknown flag operation "${kind}"`)
}

function applyCounterOperation(target: GCounter | PnCounter, op: Operation): void {
  const kind = kindOf(op)
  onlyMembers(op, 'by')
  const by = count(op, 'by', 1)
  if (kind === 'increment') target.increment(by)
  else if (kind === 'decrement' && target instanceof PnCounter) target.decrement(by)
  else invalid(`this counter does not support the operation "${kind}"`)
}

function applyBoundedOperation(target: BoundedCounter, op: Operation, context: OperationContext): void {
  context.onRights?.()
  const kind = kindOf(op)
  if (kind === 'transfer') {
    onlyMembers(op, 'to', 'amount')
    target.transfer(parseActorId(text(op, 'to')), count(op, 'amount'))
    return
  }
  onlyMembers(op, 'by')
  const by = count(op, 'by', 1)
  if (kind === 'increment') target.increment(by)
  else if (kind === 'decrement') target.decrement(by)
  else invalid(`unknown bounded counter operation "${kind}"`)
}

function applyMapOperation(target: OrMap, op: Operation, context: OperationContext): Operation {
  const kind = kindOf(op)
  if (kind === 'update') {
    onlyMembers(op, 'key', 'op')
    const inner = target.open(text(op, 'key'), containerSpec(operationType(op.of)))
    return { ...op, op: dispatch(inner, operation(op, 'op'), context) }
  }
  if (kind === 'set') {
    onlyMembers(op, 'key', 'value', 'ts_unix_ns')
    target.setLww(text(op, 'key'), member(op, 'value'), stampOf(op, context))
  } else if (kind === 'remove') {
    onlyMembers(op, 'key')
    target.remove(text(op, 'key'))
  } else if (kind === 'merge') {
    onlyMembers(op, 'value')
    applyMergePatch(target, member(op, 'value'), context.seenIds)
  } else if (kind === 'patch') {
    onlyMembers(op, 'patch', 'strict')
    applyJsonPatch(target, array(op, 'patch'), context.seenIds, op.strict === true)
  } else invalid(`unknown map operation "${kind}"`)
  return op
}
