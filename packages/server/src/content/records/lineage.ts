/** Tracks the identity of list elements through a JSON Patch, because the patched JSON alone does not reveal it. */
import { type Container, type JsonValue, limits, OrMap, Rga, Struct, Tree } from '@joinery/core'
import { childOf, isArray, isObject, type JsonObject, matchElements, placeOf, spend } from '@joinery/core/internal'
import { type Lineage, type Origins, refuse } from './context.ts'
import { childAt, tokensOf } from './pointers.ts'
import { recordIdOf } from './record-ids.ts'

const DEPTH_MAX = limits.containerDepthMax + limits.jsonDepthMax

/** A JSON value and its location before the patch. A value added by the patch has no container. */
export interface Trace {
  readonly json?: JsonValue | undefined
  readonly container?: Container | undefined
  readonly home?: { readonly parent: Trace; readonly step: string | number } | undefined
  /** The value's children, as patched so far. Created when a patch step first traverses this value. */
  parts?: Trace[] | Map<string, Trace> | undefined
}

/** Returns where the list elements under `root` came from. First pass every step of a valid patch to `follow`. */
export const lineageOf = (root: Trace): Lineage => new Map(entered(root))

export function follow(root: Trace, { op, path, from, value = null }: JsonObject): void {
  if (op === 'test' || (op === 'move' && from === path)) return
  if (op === 'remove') take(root, path)
  else if (op === 'replace') put(root, path, replaced(take(root, path), value))
  else if (op === 'copy') put(root, path, copied(traceAt(root, tokensOf(from)) ?? {}))
  else put(root, path, op === 'move' ? take(root, from) : { json: value })
}

function copied({ json, container, parts }: Trace, depth = 0): Trace {
  spend(1 / 8)
  // Steps are traced before they are validated.
  if (depth > DEPTH_MAX) refuse('LIMIT_EXCEEDED', `a copied value can be nested at most ${DEPTH_MAX} levels deep`)
  if (!(parts instanceof Map)) return { json, container, parts: parts?.map((part) => copied(part, depth + 1)) }
  return { json, container, parts: new Map(Array.from(parts, ([key, part]) => [key, copied(part, depth + 1)])) }
}

/** Traces a `replace` step. The element keeps its identity unless the new value has an `$id` or a conflicting id. */
function replaced({ json = null, home }: Trace, value: JsonValue): Trace {
  const isOther = isObject(json) && matchElements([json], [value])[0] === undefined
  return isOther || recordIdOf(value) !== undefined ? { json: value } : { json: value, home }
}

function take(root: Trace, pointer: JsonValue | undefined): Trace {
  const [parts, token] = resolve(root, pointer)
  if (Array.isArray(parts)) return parts.splice(Number(token), 1)[0] ?? {}
  const trace = parts?.get(token)
  parts?.delete(token)
  return trace ?? {}
}

function put(root: Trace, pointer: JsonValue | undefined, trace: Trace): void {
  const [parts, token] = resolve(root, pointer)
  if (pointer === '') root.parts = partsOf(trace) ?? new Map()
  else if (Array.isArray(parts)) parts.splice(token === '-' ? parts.length : Number(token), 0, trace)
  else parts?.set(token, trace)
}

/** Resolves a pointer to its parent's children and its last token, creating missing intermediate objects. */
function resolve(root: Trace, pointer: JsonValue | undefined): [Trace['parts'], string] {
  const tokens = tokensOf(pointer)
  let at = root
  for (const token of tokens.slice(0, -1)) {
    const part = partAt(at, token) ?? { json: {} }
    if (at.parts instanceof Map) at.parts.set(token, part)
    at = part
  }
  return [partsOf(at), tokens.at(-1) ?? '']
}

export function partAt(parent: Trace | undefined, token: string): Trace | undefined {
  const parts = parent && partsOf(parent)
  return Array.isArray(parts) ? parts[Number(token)] : parts?.get(token)
}

export function traceAt(root: Trace, tokens: readonly string[]): Trace | undefined {
  return tokens.reduce<Trace | undefined>(partAt, root)
}

export function partsOf(parent: Trace): Trace['parts'] {
  const { json: whole, container } = parent
  const part = (json: JsonValue, step: string | number): Trace => {
    spend(1 / 32)
    return { json, container: container && shownAt(container, step, json), home: { parent, step } }
  }
  if (isArray(whole)) parent.parts ??= whole.map(part)
  else if (isObject(whole)) parent.parts ??= new Map(Object.entries(whole).map(([key, json]) => [key, part(json, key)]))
  return parent.parts
}

/** Returns the container behind a JSON child. A tree node's `children` property maps to the tree itself. */
export function shownAt(container: Container, step: string | number, json: JsonValue): Container | undefined {
  if (container instanceof Tree) return childOf(container, `${(json as JsonObject).id}`)
  const { parent } = placeOf(container)
  return parent instanceof Tree && step === 'children' ? parent : childAt(container, step)
}

function* entered(trace: Trace): Iterable<[Container, Origins | undefined]> {
  const { container, parts } = trace
  if (container === undefined || parts === undefined) return
  // Skip other types: they have no element ids, and rewriting an unchanged register would undo concurrent edits.
  if (![OrMap, Rga, Struct, Tree].some((type) => container instanceof type)) return
  const originOf = ({ home }: Trace): number | undefined => (home?.parent === trace ? Number(home.step) : undefined)
  yield [container, container instanceof Rga ? [...parts.values()].map(originOf) : undefined]
  for (const [step, part] of parts.entries()) {
    const isAtHome = part.home?.parent.container === container && (Array.isArray(parts) || part.home.step === step)
    if (isAtHome) yield* entered(part)
  }
}
