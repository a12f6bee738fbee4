/**
 * Updates an existing container to match plain data by writing only the difference, so that unchanged parts neither
 * duplicate nor overwrite concurrent edits. `fill` is the equivalent for new containers.
 */

import { isSameJson } from '../codec/difference.ts'
import { definedEntries, type JsonValue, normalizeJson } from '../codec/json.ts'
import { isObject, type JsonArray } from '../codec/json-shapes.ts'
import { valueKey } from '../codec/value-key.ts'
import { unmoved } from '../diff/order.ts'
import { refuse } from '../errors.ts'
import type { Container } from '../kernel/container.ts'
import type { ArrayMethods } from '../kernel/lists/array-methods.ts'
import { assignElement } from '../kernel/lists/assign.ts'
import { haveOtherIds } from '../kernel/lists/match-elements.ts'
import { writeElements } from '../kernel/lists/write-elements.ts'
import * as $ from '../kernel/members.ts'
import { type FillingSpec, jsonBy, type Rewrite, type Spec, type TreeSpec } from '../kernel/spec.ts'
import { keepParent, pinPlaces } from '../tree/rearrange.ts'
import { count, fill, kindOf } from '../types/fill.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Tree } from '../types/tree.ts'

/** The mutators of all types. Their classes are not imported, so that a bundle only holds the types that it uses. */
interface Target extends Container {
  set(...args: JsonValue[]): void
  add(elem: JsonValue): void
  remove(elem: JsonValue): void
  increment(by: number): void
  decrement(by: number): void
  field(name: string, spec: Spec): Container
}

type Nodes = Tree<{ readonly id: string }>
export type List = ArrayMethods<unknown, JsonValue, JsonValue>
export type Members = Readonly<Record<string, JsonValue | undefined>>
type NodeValue = Members & { readonly id?: string; readonly children?: readonly NodeValue[] }

export const memberOf = (members: Members, name: string): JsonValue | undefined =>
  Object.hasOwn(members, name) ? members[name] : undefined

/** Returns a record's fields, or undefined for other types, including those that are stored as structs. */
const fieldsOf = (spec: Spec): Spec['fields'] => ('fill' in spec && !('rewrite' in spec) ? undefined : spec.fields)

/** Rejects record handles and objects spread from them. `{ ...record }` copies no fields, only the marker symbol. */
export function refuseSpreadRecords(spec: Spec | undefined, value: unknown): void {
  if (!spec?.inner?.length || typeof value !== 'object' || value === null) return
  if ($.self in value) refuse('CORE_VALUE_INVALID', 'expected plain data, got a record: use record.toJSON()')
  for (const [name, member] of Object.entries(value)) {
    refuseSpreadRecords(spec.fields ? spec.fields[name] : spec.inner[0], member)
    if (spec.tag === tags.tree) refuseSpreadRecords(spec, member?.children)
  }
}

/** Strips a record's unchanged fields, which need no validation and may be unknown to the schema. */
export function changedPart(spec: Spec | undefined, present: JsonValue | undefined, value: JsonValue): JsonValue {
  const fields = spec && fieldsOf(spec)
  if (!fields || !isObject(present) || !isObject(value)) return value
  return Object.fromEntries(
    Object.entries(value)
      .filter(([name, member]) => !isSameJson(memberOf(present, name), member))
      .map(([name, member]) => [name, changedPart(fields[name], memberOf(present, name), member)]),
  )
}

/**
 * @param present the container's current plain data; undefined for an empty field.
 * @param value the new data, already validated against the type.
 */
export function rewrite(container: Container, spec: Spec, present: JsonValue | undefined, value: JsonValue): void {
  if (isSameJson(present, value)) return
  const { tag, inner: [inner] = [], rewrite: rewriteOwn } = spec as FillingSpec<unknown>
  const to = container as Target
  // Called for its side effect: a container created by a remote change needs its element type bound.
  spec.handle(container)
  if (tag === tags.lww || typeof value === 'boolean') to.set(value)
  else if (present !== undefined && rewriteOwn) rewriteOwn(to, present, value)
  else if (present === undefined || 'fill' in spec) fill(to, spec, value)
  else if (typeof value === 'string') to.set(value)
  else if (typeof value === 'number') recount(to, tag, present as number, value)
  else if (tag === tags.struct) rewriteFields(to, spec, present as Members, value as Members)
  else if (tag === tags.ormap) rewriteKeys(to, present as Members, value as Members)
  else if (tag === tags.rga) rewriteList(container as List, () => inner, value as JsonArray)
  else if (tag === tags.tree) (spec as TreeSpec).rewriteNodes(container, inner as Spec, value, rewrite)
  else if (tag === tags.mvreg) rewriteValues(to, spec, value as JsonArray)
  else rewriteSet(to, present as JsonArray, value as JsonArray)
}

/** Rewrites a multi-value register. Inside a map, the register is removed rather than reset, so that undo works. */
function rewriteValues(to: Target, spec: Spec, values: JsonArray): void {
  if (values.length === 1) {
    to.set(values[0] as JsonValue)
    return
  }
  const { parent } = to[$.place]
  if (parent?.[$.removeChild]) parent[$.removeChild](to)
  else to.observedReset()
  fill(to, spec, values)
}

function recount(to: Target, tag: number, present: number, value: number): void {
  const beginsAnew = tag === tags.gcounter && value < present
  if (beginsAnew) to.observedReset()
  count(to, tag, beginsAnew ? value : value - present)
}

/** Rewrites a record's fields. Fields that are not in the schema are left unchanged. */
function rewriteFields(to: Target, { fields = {} }: Spec, present: Members, values: Members): void {
  for (const [name, spec] of Object.entries(fields)) {
    const former = memberOf(present, name)
    const value = memberOf(values, name)
    if (value === undefined ? former === undefined : isSameJson(former, value)) continue
    const field = to.field(name, spec)
    // Ignore `former` if the field is empty: it may be a value of another type, from another schema version.
    if (value !== undefined) rewrite(field, spec, field.isBottom() ? undefined : former, value)
    else if (!field.isBottom()) field.observedReset()
  }
}

function rewriteKeys(to: Target, present: Members, values: Members): void {
  for (const key of Object.keys(present)) if (memberOf(values, key) === undefined) to.remove(key)
  for (const [key, value] of definedEntries(values)) {
    if (!isSameJson(memberOf(present, key), value)) to.set(key, value)
  }
}

function rewriteSet(to: Target, present: JsonArray, values: JsonArray): void {
  const keyOf = (elem: JsonValue): unknown => valueKey(normalizeJson(elem))
  const had = new Set(present.map(keyOf))
  const wanted = new Set(values.map(keyOf))
  for (const elem of present) if (!wanted.has(keyOf(elem))) to.remove(elem)
  for (const elem of values) if (!had.has(keyOf(elem))) to.add(elem)
}

/** @param typeFor returns the container type for a value, or undefined to store it as a plain value. */
export function rewriteList(list: List, typeFor: (value: JsonValue) => Spec | undefined, values: JsonArray): void {
  const assign = (index: number, value: JsonValue): void => {
    const type = typeFor(value)
    const content = type === undefined ? ([normalizeJson(value)] as const) : ([type.tag, null, false] as const)
    // `assignElement` requires a document. In a standalone list, insert the new element and delete the old one.
    if (list[$.place].site.standalone) {
      list[$.pasteContent]([content], list[$.slotOf](list[$.dotAt](index)))
      list.delete(index)
    } else assignElement(list, index, content)
    if (type !== undefined) fill(list[$.find](index) as Container, type, value)
  }
  const edit = (index: number, value: JsonValue): void => {
    const element = list[$.find](index)
    const present = list[$.jsonAt](index)
    const type = typeFor(value)
    const isEditable = type !== undefined && element?.[$.tag] === type.tag && !haveOtherIds(present, value)
    if (isEditable && !needsReset(type, present, value)) rewrite(element, type, present, value)
    else assign(index, value)
  }
  writeElements(list, values, { mayChange: () => true, edit, assign, insert: list.insertAll.bind(list) })
}

/** Whether writing `value` would require a reset, which is not always possible inside a list element. */
function needsReset(spec: Spec, present: JsonValue | undefined, value: JsonValue | undefined): boolean {
  if (present === undefined) return false
  if (value === undefined) return true
  if (spec.tag !== tags.lww && kindOf(present) !== kindOf(value)) return present !== null
  const fields = fieldsOf(spec)
  if (fields && isObject(present)) {
    return Object.entries(fields).some(([name, field]) =>
      needsReset(field, memberOf(present as Members, name), memberOf(value as Members, name)),
    )
  }
  if (spec.tag === tags.gcounter) return (value as number) < (present as number)
  return !spec.resettable && !isSameJson(present, value)
}

/**
 * Rewrites a tree, matching nodes by id.
 * @param rewriteRecord the `rewrite` function, passed in so that bundles with trees but no maps can omit it.
 */
export function rewriteNodes(tree: Nodes, type: Spec, top: readonly NodeValue[], rewriteRecord: Rewrite): void {
  pinPlaces(tree)
  const unlisted = new Set(Array.from(tree, ({ id }) => id))
  // Place parents before their children, so that no move creates a cycle.
  const families: [parent: string | undefined, children: readonly NodeValue[]][] = [[undefined, top]]
  for (const [parent, nodes] of families) {
    const staying = inPlace(tree.children(parent), nodes)
    let before: string | undefined
    for (const [index, { id, children = [], ...values }] of [...nodes.entries()].reverse()) {
      const place = { parent, before }
      if (id === undefined || !tree.has(id)) before = tree.create(values as never, { id, ...place }).id
      else {
        const record = tree[$.find](id) as Container
        if (!staying.has(index)) {
          keepParent(tree, id)
          tree.move(id, place)
        }
        rewriteRecord(record, type, jsonBy(type, record), values as JsonValue)
        unlisted.delete(id)
        before = id
      }
      families.push([before, children])
    }
  }
  for (const id of unlisted) {
    keepParent(tree, id)
    tree.delete(id)
  }
}

/** Returns the indices of the nodes that are already in the right order and need not move. */
function inPlace(present: readonly { readonly id: string }[], nodes: readonly NodeValue[]): Set<number> {
  const origins = new Map(present.map(({ id }, from) => [id as string | undefined, { from }]))
  return new Set(unmoved(nodes.map(({ id }) => origins.get(id))))
}
