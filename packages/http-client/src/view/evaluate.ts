/**
 * Applies operations to values as JSON. Registers, sets, counters and flags are filled into a stand-alone value and changed by
 * the same code as on the server; maps and documents are walked as JSON, because the value of a document over HTTP does not say
 * which types are inside it, and the operations do.
 */
import { actorId, type Container, HybridClock, type JsonValue, replicaId } from '@joinery/core'
import { standAloneField } from '@joinery/core/internal'
import {
  applyOperation,
  type LaterType,
  type Operation,
  type OperationContext,
  OperationError,
  type OperationType,
  operationType,
  writeValue,
} from '@joinery/sync'
import { refuse } from '../errors.ts'
import { applyToSequence, isSequenceType, sequenceJson, sequenceOf } from './sequence.ts'
import { typeAtEnd } from './stamp.ts'

export type JsonTree = { [key: string]: JsonValue }

/** Times are the server's to judge: here every one is believed. */
const context: OperationContext = { node: 'view', nowMicros: Number.MAX_SAFE_INTEGER, driftMsMax: 0 }

/** A value of a type without parts. */
export interface Leaf {
  /** Throws `OperationError`; changes nothing then. */
  apply(op: Operation): void
  json(): JsonValue
}

/** @param value undefined when nothing is known of it. */
export function leafOf(type: OperationType, value: JsonValue | undefined): Leaf {
  // Concurrent values of a register are shown as an array, which as a value to write would be one of them.
  const shown = type === 'mvreg' ? value : undefined
  const applied: Operation[] = []
  const build = (): Container => {
    const actor = { id: actorId(replicaId('view'), new Uint8Array(12)), clock: new HybridClock(() => 0) }
    const built = standAloneField(type, actor)
    if (value !== undefined && type !== 'mvreg') writeValue(built, value, context)
    for (const op of applied) applyOperation(built, op, context)
    return built
  }
  let field = build()
  return {
    apply(op) {
      if (op.path !== undefined) throw new OperationError('OP_INVALID', '"path" is for documents of type "doc"')
      try {
        applyOperation(field, op, context)
      } catch (error) {
        // It may have failed halfway, and only documents can roll back.
        field = build()
        throw error
      }
      applied.push(op)
    },
    json: () => (applied.length === 0 ? shown : undefined) ?? field.toJSON(),
  }
}

/** The value of a type after an operation. May change `value` where it is a map. Throws `OperationError`. */
export function evaluate(type: OperationType, value: JsonValue | undefined, op: Operation): JsonValue {
  if (type === 'ormap') return evaluateMap(isTree(value) ? value : {}, op)
  if (isSequenceType(type)) return evaluateSequence(type, value, op)
  const leaf = leafOf(type, fits[type](value) ? value : undefined)
  leaf.apply(op)
  return leaf.json()
}

/** The same for any type that `of` can name. */
function evaluateNamed(name: JsonValue | undefined, value: JsonValue | undefined, op: Operation): JsonValue {
  if (name === 'richtext') refuse('CLIENT_OP_INVALID', 'rich text cannot be queued: write it with setRichText()')
  if (name !== 'record') return evaluate(operationType(name), value, op)
  if (op.type !== 'set' || !isTree(op.values)) refuse('CLIENT_OP_INVALID', 'expected "set" with "values" for a record')
  return { ...(isTree(value) && value), ...op.values }
}

function evaluateMap(map: JsonTree, op: Operation): JsonTree {
  const { type, key } = op
  if (type === 'merge' || type === 'patch') return evaluatePatch(map, op)
  if (typeof key !== 'string') refuse('CLIENT_OP_INVALID', 'an operation of a map names its "key"')
  if (type === 'set') {
    if (op.value === undefined) refuse('CLIENT_OP_INVALID', '"value" is missing')
    setMember(map, key, op.value)
  } else if (type === 'remove') delete map[key]
  else if (type === 'update') {
    if (!isTree(op.op)) refuse('CLIENT_OP_INVALID', '"op" is an operation')
    setMember(map, key, evaluateNamed(op.of, ownMember(map, key), op.op))
  } else refuse('CLIENT_OP_INVALID', `"${String(type)}" is not an operation of a map`)
  return map
}

function evaluatePatch(map: JsonTree, op: Operation): JsonTree {
  const leaf = leafOf('ormap', map)
  leaf.apply(op)
  return leaf.json() as JsonTree
}

/** Nested sequences have no ids over HTTP: positions count in what is shown, and ids take effect when saved. */
function evaluateSequence(type: 'rga' | 'text', value: JsonValue | undefined, op: Operation): JsonValue {
  const sequence = sequenceOf(type, value ?? (type === 'text' ? '' : []), undefined)
  if (op.type === 'create') {
    const index = op.index ?? sequence.units.length
    applyToSequence(sequence, { index, ...op, type: 'insert', values: [op.values ?? {}] }, 0)
  } else if (op.type !== 'move') applyToSequence(sequence, op, 0)
  return sequenceJson(sequence)
}

/** An operation of a document: `path` leads to the value, `of` names its type. Changes `root`. Throws `OperationError`. */
export function evaluateDocument(root: JsonTree, { path, of, ...op }: Operation): void {
  if (!Array.isArray(path) || typeof path[0] !== 'string') {
    refuse('CLIENT_OP_INVALID', '"path" is an array that begins with the name of a field')
  }
  const steps = path as readonly JsonValue[]
  let at: JsonValue = root
  for (const step of steps.slice(0, -1)) at = descend(at, step)
  const last = steps.at(-1) as JsonValue
  const nested = op.type === 'update' ? { ...op, of: of as JsonValue } : op
  const target = op.type === 'update' ? 'ormap' : typeAtEnd(of)
  if (Array.isArray(at) && typeof last === 'number') at[last] = evaluateNamed(target, at[last] as JsonValue, nested)
  else if (isTree(at)) setMember(at, String(last), evaluateNamed(target, ownMember(at, String(last)), nested))
  // The view has no ids, so the operation is only checked.
  else if (['record', 'richtext'].includes(target as string)) evaluateNamed(target, undefined, nested)
}

/** The part of a value below a step, made an object where there is none yet. */
function descend(at: JsonValue, step: JsonValue): JsonValue {
  if (Array.isArray(at)) return (at as readonly JsonValue[])[step as number] ?? {}
  if (!isTree(at)) return {}
  const known = ownMember(at, String(step))
  if (typeof known === 'object' && known !== null) return known
  const made: JsonTree = {}
  setMember(at, String(step), made)
  return made
}

const isCount = (value: unknown): boolean => typeof value === 'number' && value >= 0
const isFlag = (value: unknown): boolean => typeof value === 'boolean'

/** Whether a value can be of a type; the key may have held another type before. */
const fits: Readonly<
  Record<Exclude<OperationType, 'ormap' | 'rga' | 'text'> | LaterType, (value: unknown) => boolean>
> = {
  gcounter: isCount,
  bcounter: isCount,
  pncounter: (value) => typeof value === 'number',
  orset: Array.isArray,
  gset: Array.isArray,
  '2pset': Array.isArray,
  mvreg: Array.isArray,
  ewflag: isFlag,
  dwflag: isFlag,
  lww: (value) => value !== undefined,
  tree: Array.isArray,
}

export function isTree(value: JsonValue | undefined): value is JsonTree {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

function ownMember(tree: JsonTree, key: string): JsonValue | undefined {
  return Object.hasOwn(tree, key) ? tree[key] : undefined
}

/** Assignment would take a key named `__proto__` for something else. */
function setMember(tree: JsonTree, key: string, value: JsonValue): void {
  Object.defineProperty(tree, key, { value, writable: true, enumerable: true, configurable: true })
}
