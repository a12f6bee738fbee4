/** Follows the elements of lists through the steps of a JSON Patch. Its result alone does not say which is which. */
import { type Container, type JsonValue, OrMap, Rga, Struct, Tree } from '@joinery/core'
import { childOf, isArray, isObject, type JsonObject, matchElements, placeOf } from '@joinery/core/internal'
import { childAt, tokensOf } from './pointers.ts'
import { recordIdOf } from './record-ids.ts'

/** For each wanted element of a list its present index, or undefined for a new one. */
export type Origins = readonly (number | undefined)[]

/** The containers that steps have led through, and that are still in their place. Only lists have origins. */
export type Lineage = ReadonlyMap<Container | undefined, Origins | undefined>

/** A value as it was before the patch. One that the patch has brought has no container. */
export interface Trace {
  readonly json?: JsonValue | undefined
  readonly container?: Container | undefined
  readonly home?: { readonly parent: Trace; readonly step: string | number } | undefined
  /** What is in it after the steps so far. Made when the first step leads through it. */
  parts?: Trace[] | Map<string, Trace> | undefined
}

/** @param root the map, after it has followed the steps of a patch that is known to apply. */
export const lineageOf = (root: Trace): Lineage => new Map(entered(root))

export function follow(root: Trace, { op, path, from, value = null }: JsonObject): void {
  if (op === 'test' || (op === 'move' && from === path)) return
  if (op === 'remove') take(root, path)
  else if (op === 'replace') put(root, path, replaced(take(root, path), value))
  else if (op === 'copy') put(root, path, copied(traceAt(root, tokensOf(from)) ?? {}))
  else put(root, path, op === 'move' ? take(root, from) : { json: value })
}

function copied({ json, container, parts }: Trace): Trace {
  if (!(parts instanceof Map)) return { json, container, parts: parts?.map(copied) }
  return { json, container, parts: new Map(Array.from(parts, ([key, part]) => [key, copied(part)])) }
}

/** An element that gets a whole value stays the same one, unless the value has an id that says otherwise. */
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

/** The parts of the parent, and the last token. Missing objects on the way are created. */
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
  const part = (json: JsonValue, step: string | number): Trace => ({
    json,
    container: container && shownAt(container, step, json),
    home: { parent, step },
  })
  if (isArray(whole)) parent.parts ??= whole.map(part)
  else if (isObject(whole)) parent.parts ??= new Map(Object.entries(whole).map(([key, json]) => [key, part(json, key)]))
  return parent.parts
}

/** The `children` of a node stand for its tree. */
export function shownAt(container: Container, step: string | number, json: JsonValue): Container | undefined {
  if (container instanceof Tree) return childOf(container, `${(json as JsonObject).id}`)
  const { parent } = placeOf(container)
  return parent instanceof Tree && step === 'children' ? parent : childAt(container, step)
}

function* entered(trace: Trace): Iterable<[Container, Origins | undefined]> {
  const { container, parts } = trace
  if (container === undefined || parts === undefined) return
  // Other types have no elements with ids, and writing an unchanged register would revert the edits of others.
  if (![OrMap, Rga, Struct, Tree].some((type) => container instanceof type)) return
  const originOf = ({ home }: Trace): number | undefined => (home?.parent === trace ? Number(home.step) : undefined)
  yield [container, container instanceof Rga ? [...parts.values()].map(originOf) : undefined]
  for (const [step, part] of parts.entries()) {
    const isAtHome = part.home?.parent.container === container && (Array.isArray(parts) || part.home.step === step)
    if (isAtHome) yield* entered(part)
  }
}
