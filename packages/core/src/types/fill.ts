/** Fills newly created containers with initial values given as plain data. */
import { definedEntries, isPlain, type JsonValue, normalizeJson } from '../codec/json.ts'
import { refuse } from '../errors.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { bare, droppedFields, type FillingSpec, type Spec, type TreeSpec } from '../kernel/spec.ts'
import * as tags from './tag-numbers.ts'

/** The mutators of all container types, declared here so that bundles do not import unused classes. */
interface Target extends Container {
  insert(at: number, text: string): void
  increment(by: number): void
  decrement(by: number): void
  add(elem: JsonValue): void
  insertAll(at: number, values: readonly JsonValue[]): void
  create(at: undefined, spec: Spec<Container>): Container
  field(name: string, spec: Spec): Container
  setLww(key: string, value: JsonValue): void
  open(key: string, spec: Spec<Container>): Container
}

/** The `Tree` methods used here, declared separately to avoid importing the class. */
interface Nodes {
  [$.find](id: string): Container | undefined
  create(
    values: undefined,
    place: { readonly id: string | undefined; readonly parent: string | undefined },
  ): { readonly id: string }
}

type Members = Readonly<Record<string, JsonValue | undefined>>

/**
 * Fills a container from data in the form that its `toJSON` returns. Skips undefined members. Throws
 * `CORE_VALUE_INVALID` for fields that are not in the schema, and for values of the wrong kind.
 * @param name the field name for error messages.
 */
export function fill(container: Container, spec: Spec, value: JsonValue, name = 'element'): void {
  const { tag, inner = [] } = spec
  const to = container as Target
  // The empty container's JSON gives the expected kind of value. LWW registers accept any kind.
  if (tag !== tags.lww && kindOf(value) !== kindOf(to.toJSON())) {
    refuse('CORE_VALUE_INVALID', `the schema has no "${name}" of this type`)
  }
  if ('fill' in spec) (spec as FillingSpec<unknown>).fill(to, value)
  else if (tag === tags.lww || typeof value === 'boolean') to[$.paste]?.([value])
  else if (typeof value === 'string') to.insert(0, value)
  else if (typeof value === 'number') count(to, tag, value)
  else if (tag === tags.struct) fillFields(to, spec, value as Members)
  else if (tag === tags.ormap) fillKeys(to, inner[0], value as Members)
  else if (tag === tags.rga) fillList(to, inner[0], value as readonly JsonValue[], name)
  else if (tag === tags.tree) (spec as TreeSpec).fillNodes(to, inner[0] as Spec, value)
  else if (tag === tags.mvreg) to[$.paste]?.(normalizeJson(value))
  else for (const elem of value as readonly JsonValue[]) to.add(elem)
}

/** Classifies a value as a string, number, boolean, array, plain object or other. */
export function kindOf(value: JsonValue): unknown {
  if (typeof value !== 'object') return typeof value
  return Array.isArray(value) ? 'array' : value !== null && isPlain(value)
}

function fillFields(to: Target, { fields = {} }: Spec, values: Members): void {
  for (const [name, value] of Object.entries(values)) {
    // `toJSON` includes a field that a migration has dropped, and its result must be able to fill a copy.
    if (droppedFields.get(fields)?.has(name)) continue
    const field = Object.hasOwn(fields, name) && fields[name]
    if (!field) refuse('CORE_VALUE_INVALID', `the schema has no "${name}"`)
    if (value !== undefined) fill(to.field(name, field), field, value, name)
  }
}

function fillList(to: Target, type: Spec | undefined, values: readonly JsonValue[], name: string): void {
  if (type === undefined) to.insertAll(0, values)
  else for (const value of values) fill(to.create(undefined, bare(type)), type, value, name)
}

export function fillNodes(to: Nodes, type: Spec, nodes: readonly Members[], parent?: string): void {
  for (const { id, children, ...values } of nodes) {
    const made = to.create(undefined, { id: id as string | undefined, parent }).id
    fill(to[$.find](made) as Container, type, values as JsonValue, 'node')
    fillNodes(to, type, (children ?? []) as readonly Members[], made)
  }
}

function fillKeys(to: Target, type: Spec | undefined, values: Members): void {
  for (const [key, value] of definedEntries(values)) {
    if (type === undefined) to.setLww(key, value)
    else {
      const made = to.open(key, bare(type))
      // Create the key even if the value is empty.
      made[$.touch]()
      fill(made, type, value, key)
    }
  }
}

/** Adds a signed amount to a counter. Does nothing for zero. */
export function count(to: Pick<Target, 'increment' | 'decrement'>, tag: number, value: number): void {
  if (value < 0 && tag !== tags.gcounter) to.decrement(-value)
  else if (value !== 0) to.increment(value)
}
