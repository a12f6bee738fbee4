/** Reads a document as its schema shows it. */
import { type Container, type JsonValue, LwwRegister, OrMap, Rga, Struct, Tree } from '@joinery/core'
import { childOf, type JsonObject } from '@joinery/core/internal'
import type { FieldType, FieldTypes } from '@joinery/core/json-schema'
import { ID } from '../../content/records/record-ids.ts'
import { elementsOf, hasType, initialValueOf, isRecord, writtenFields } from './field-types.ts'

export interface Rendering {
  readonly richText: (stored: Struct) => JsonValue
  /** Whether the records of lists get their `$id`. */
  readonly hasIds: boolean
}

/** A field that was never written has its initial value. A register without a default is omitted. */
export function plainRecord(record: Container | undefined, types: FieldTypes, rendering: Rendering): JsonObject {
  const fields = Object.entries(types).flatMap(([name, type]) => {
    const value = plainValue(storedField(record, name, type), type, rendering)
    return value === undefined ? [] : [[name, value] as const]
  })
  return Object.fromEntries(fields)
}

export function storedField(record: Container | undefined, name: string, type: FieldType): Container | undefined {
  return writtenFields(record).find(([other, each]) => other === name && hasType(each, type))?.[1]
}

export function plainValue(
  stored: Container | undefined,
  type: FieldType,
  rendering: Rendering,
): JsonValue | undefined {
  if (isRecord(type)) return plainRecord(stored, type, rendering)
  if (stored === undefined || (stored instanceof LwwRegister && stored.value === undefined)) {
    return initialValueOf(type)
  }
  if (type === 'richtext') return rendering.richText(stored as Struct)
  const inner = elementsOf(type)
  if (inner === undefined) return stored.toJSON()
  if (stored instanceof Tree) return nodesOf(stored, undefined, inner as FieldTypes, rendering)
  const element = (step: string | number, plain: () => unknown): JsonValue => {
    const child = childOf(stored, step)
    if (child === undefined || !hasType(child, inner)) return child ? child.toJSON() : (plain() as JsonValue)
    const value = plainValue(child, inner, rendering) ?? null
    const hasId = rendering.hasIds && stored instanceof Rga && child instanceof Struct && isRecord(inner)
    return hasId ? { [ID]: child.id, ...(value as JsonObject) } : value
  }
  if (stored instanceof Rga) return Array.from({ length: stored.length }, (_, i) => element(i, () => stored.get(i)))
  if (!(stored instanceof OrMap)) return stored.toJSON()
  return Object.fromEntries(stored.keys().map((key) => [key, element(key, () => stored.getLww(key))]))
}

function nodesOf(tree: Tree, parent: string | undefined, types: FieldTypes, rendering: Rendering): JsonValue {
  return tree.children(parent).map((node) => ({
    id: node.id,
    ...plainRecord(node, types, rendering),
    children: nodesOf(tree, node.id, types, rendering),
  }))
}
