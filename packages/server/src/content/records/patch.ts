/** Partial updates of records and rich text. Unchanged values are not rewritten. */
import { type Container, isSameJson, type JsonValue, Struct, Tree } from '@joinery/core'
import { childOf, isObject, isUnwritten, type JsonObject, keepPresent, placeOf } from '@joinery/core/internal'
import { isContent } from '../rich-text/content.ts'
import { mayBeRichText } from '../rich-text/stored.ts'
import { convertersOf, refuse, type WriteContext } from './context.ts'
import { withRecordIds } from './record-ids.ts'
import type { Shape } from './shape.ts'
import { specFor } from './types.ts'
import { clear, fieldTypeIn, fieldValues, holds, writeField } from './write.ts'

export function patchRecord(record: Struct, values: JsonObject, shape: Shape, context: WriteContext): void {
  if (isUnwritten(record)) keepPresent(record)
  for (const [name, value] of fieldValues(withoutNodeMembers(record, values))) {
    const field = record.field(name, specFor(fieldTypeIn(record, name, shape)))
    patchField(field, value, shape.field(name), context)
  }
}

/** Strips the `id` and `children` that GET adds to tree nodes. They are not fields of the node. */
function withoutNodeMembers(record: Struct, values: JsonObject): JsonObject {
  const { parent: tree } = placeOf(record)
  if (!(tree instanceof Tree)) return values
  const { id: _, children, ...fields } = values
  if (children === undefined) return fields
  const shown = childrenOf(tree, record)
  if (isSameJson(children, shown) || isSameJson(children, withRecordIds(tree, shown))) return fields
  return refuse(
    'OP_INVALID',
    `"children" differs from the children of the node "${record.id}": omit it and use tree operations instead`,
  )
}

function childrenOf(tree: Tree, { id }: Struct): JsonValue {
  const nodes = tree.children(id)
  return nodes.map((node) => ({ ...(node.toJSON() as JsonObject), id: node.id, children: childrenOf(tree, node) }))
}

function patchField(field: Container, value: JsonValue, shape: Shape, context: WriteContext): void {
  const isStruct = field instanceof Struct && isObject(value)
  if (isStruct && !shape.isRichTextFor(value)) patchRecord(field, value, shape, context)
  else if (isStruct && isContent(value)) patchRichText(field, value, context)
  else if (!holds(field, value)) writeField(field, value, shape, context)
}

/** Applies a JSON Merge Patch (RFC 7396). */
export function mergeRecord(record: Struct, patch: JsonObject, shape: Shape, context: WriteContext): void {
  for (const [name, value] of Object.entries(patch)) {
    const field = childOf(record, name)
    const isRich = isObject(value) && shape.field(name).isRichTextFor(value)
    if (value === null) {
      if (field !== undefined) clear(field, context)
    } else if (field instanceof Struct && isObject(value) && !isRich) {
      mergeRecord(field, value, shape.field(name), context)
    } else patchRecord(record, { [name]: isRich ? value : mergePatch(field?.toJSON(), value) }, shape, context)
  }
}

/** Returns a plain value with a JSON Merge Patch applied. */
export function mergePatch(value: JsonValue | undefined, patch: JsonValue): JsonValue {
  if (!isObject(patch)) return patch
  const members = new Map(Object.entries(isObject(value) ? value : {}))
  for (const [key, inner] of Object.entries(patch)) {
    const present = members.get(key)
    // Replace rich text instead of merging it, because its request format differs from its stored format.
    const isRich = isContent(inner) && isObject(present) && typeof present.text === 'string'
    if (inner === null) members.delete(key)
    else members.set(key, isRich ? inner : mergePatch(present, inner))
  }
  return Object.fromEntries(members)
}

export function patchRichText(target: Struct, content: JsonObject, context: WriteContext): void {
  const path = JSON.stringify(target.path())
  if (!mayBeRichText(target)) refuse('OP_INVALID', `expected rich text at ${path}, found a record`)
  const seen = context.past === undefined ? target : (context.past.find(target) as Struct | undefined)
  if (isUnwritten(target)) keepPresent(target)
  convertersOf(context).writeRichText(target, seen, content)
}
