/** Exposes the id of each record in a list as `$id`, because a record may have its own field named `id`. */
import { type Container, type JsonValue, Rga, Struct, Tree } from '@joinery/core'
import { childOf, isArray, isObject, type JsonObject } from '@joinery/core/internal'

export const ID = '$id'

/** Returns a value's `$id` only if it has the form of an element id, since JSON Schema also uses `$id`. */
export function recordIdOf(value: JsonValue | undefined): string | undefined {
  const id = isObject(value) ? value[ID] : undefined
  return typeof id === 'string' && /^\d+@.+~[\w-]{16}$/.test(id) ? id : undefined
}

/** Adds `$id` to each list record in `json`, which must be the value of `container`. */
export function withRecordIds(container: Container | undefined, json: JsonValue): JsonValue {
  if (container instanceof Tree) return (json as JsonObject[]).map((node) => nodeWithIds(container, node))
  if (container instanceof Rga && isArray(json)) {
    return json.map((item, index) => {
      const element = childOf(container, index)
      const value = withRecordIds(element, item)
      return element instanceof Struct ? { [ID]: element.id, ...(value as JsonObject) } : value
    })
  }
  if (container === undefined || !isObject(json)) return json
  return Object.fromEntries(
    Object.entries(json).map(([key, value]) => [
      key,
      typeof value === 'object' ? withRecordIds(childOf(container, key), value) : value,
    ]),
  )
}

function nodeWithIds(tree: Tree, { children, ...node }: JsonObject): JsonValue {
  return {
    ...(withRecordIds(tree.byId(node.id as string), node) as JsonObject),
    children: (children as JsonObject[]).map((child) => nodeWithIds(tree, child)),
  }
}
