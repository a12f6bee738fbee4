/**
 * Applies operations to JSON values. Registers, sets, counters and flags are loaded into a stand-alone container and
 * updated by the same code as on the server. Maps and documents are traversed as plain JSON, because their HTTP values
 * carry no type information; only the operations do.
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

/** Accepts every timestamp. Validating them is left to the server. */
const context: OperationContext = { node: 'view', nowMicros: Number.MAX_SAFE_INTEGER, driftMsMax: 0 }

/** A value without nested containers, such as a register, set, counter or flag. */
export interface Leaf {
  /** Applies an operation, or throws `OperationError` and leaves the value unchanged. */
  apply(op: Operation): void
  json(): JsonValue
}

/** Creates a leaf. `value` is undefined if the current value is unknown. */
export function leafOf(type: OperationType, value: JsonValue | undefined): Leaf {
  // The JSON of a multi-value register is an array. Do not load it, or the whole array would become one value.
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
      if (op.path !== undefined) throw new OperationError('OP_INVALID', '"path" requires a document of type "doc"')
      try {
        applyOperation(field, op, context)
      } catch (error) {
        // Rebuild, because the operation may be partly applied and stand-alone containers cannot roll back.
        field = build()
        throw error
      }
      applied.push(op)
    },
    json: () => (applied.length === 0 ? shown : undefined) ?? field.toJSON(),
  }
}

/** Returns the value after an operation. May mutate `value` if it is a map. Throws `OperationError`. */
export function evaluate(type: OperationType, value: JsonValue | undefined, op: Operation): JsonValue {
  if (type === 'ormap') return evaluateMap(isTree(value) ? value : {}, op)
  if (isSequenceType(type)) return evaluateSequence(type, value, op)
  const leaf = leafOf(type, fits[type](value) ? value : undefined)
  leaf.apply(op)
  return leaf.json()
}

/** Like `evaluate`, but accepts any type name from an operation's `of` field, including `record`. */
function evaluateNamed(name: JsonValue | undefined, value: JsonValue | undefined, op: Operation): JsonValue {
  if (name === 'richtext') refuse('CLIENT_OP_INVALID', 'rich text cannot be queued: write it with setRichText()')
  if (name !== 'record') return evaluate(operationType(name), value, op)
  if (op.type !== 'set' || !isTree(op.values))
    refuse('CLIENT_OP_INVALID', 'a record operation must be "set" with "values"')
  return { ...(isTree(value) && value), ...op.values }
}

function evaluateMap(map: JsonTree, op: Operation): JsonTree {
  const { type, key } = op
  if (type === 'merge' || type === 'patch') return evaluatePatch(map, op)
  if (typeof key !== 'string') refuse('CLIENT_OP_INVALID', 'a map operation requires a string "key"')
  if (type === 'set') {
    if (op.value === undefined) refuse('CLIENT_OP_INVALID', '"value" is missing')
    setMember(map, key, op.value)
  } else if (type === 'remove') delete map[key]
  else if (type === 'update') {
    if (!isTree(op.op)) refuse('CLIENT_OP_INVALID', '"op" must be an object')
    setMember(map, key, evaluateNamed(op.of, ownMember(map, key), op.op))
  } else refuse('CLIENT_OP_INVALID', `unknown map operation "${String(type)}"`)
  return map
}

function evaluatePatch(map: JsonTree, op: Operation): JsonTree {
  const leaf = leafOf('ormap', map)
  leaf.apply(op)
  return leaf.json() as JsonTree
}

/** Edits a nested list or text. Its element ids are unknown here, so only the server can resolve edits by id. */
function evaluateSequence(type: 'rga' | 'text', value: JsonValue | undefined, op: Operation): JsonValue {
  const sequence = sequenceOf(type, value ?? (type === 'text' ? '' : []), undefined)
  if (op.type === 'create') {
    const index = op.index ?? sequence.units.length
    applyToSequence(sequence, { index, ...op, type: 'insert', values: [op.values ?? {}] }, 0)
  } else if (op.type !== 'move') applyToSequence(sequence, op, 0)
  return sequenceJson(sequence)
}

/** Applies an operation in place to the value at `path`, whose type is given by `of`. Throws `OperationError`. */
export function evaluateDocument(root: JsonTree, { path, of, ...op }: Operation): void {
  if (!Array.isArray(path) || typeof path[0] !== 'string') {
    refuse('CLIENT_OP_INVALID', '"path" must be an array that starts with a field name')
  }
  const steps = path as readonly JsonValue[]
  let at: JsonValue = root
  for (const step of steps.slice(0, -1)) at = descend(at, step)
  const last = steps.at(-1) as JsonValue
  const nested = op.type === 'update' ? { ...op, of: of as JsonValue } : op
  const target = op.type === 'update' ? 'ormap' : typeAtEnd(of)
  if (Array.isArray(at) && typeof last === 'number') at[last] = evaluateNamed(target, at[last] as JsonValue, nested)
  else if (isTree(at)) setMember(at, String(last), evaluateNamed(target, ownMember(at, String(last)), nested))
  // The view cannot resolve element ids, so only validate the operation.
  else if (['record', 'richtext'].includes(target as string)) evaluateNamed(target, undefined, nested)
}

/** Returns the child at one path step, creating an empty object if it is missing. */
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

/** Checks whether a JSON value matches a type, because the key may previously have held another type. */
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

/** Sets an own property. Plain assignment would change the prototype for the key `__proto__`. */
function setMember(tree: JsonTree, key: string, value: JsonValue): void {
  Object.defineProperty(tree, key, { value, writable: true, enumerable: true, configurable: true })
}
