/** Compares containers by visible content. Ignores ids, set order and empty fields, as a copy may differ in those. */
import { type Container, type JsonValue, LwwRegister, MvRegister, OrMap, OrSet, Rga, Struct, Tree } from '@joinery/core'
import { below, type Found, fieldsOf, tagOf } from '@joinery/core/internal'
import { mayBeRichText, richTextOf } from '../rich-text/stored.ts'
import { contentOf, isContainer } from './places.ts'

export const contentKey = (found: Found): string => JSON.stringify(described(found))

const described = (found: Found): JsonValue => (isContainer(found) ? [tagOf(found), contentIn(found)] : [found ?? null])

function contentIn(container: Container): JsonValue {
  if (container instanceof Struct) return fieldsIn(container)
  if (container instanceof Rga) return Array.from(contentOf(container), described)
  if (container instanceof OrSet) return Array.from(container.values(), contentKey).sort()
  if (container instanceof LwwRegister) return container.value === undefined ? [] : [container.value]
  // Compare only the first of several concurrent values, because a restore writes only that one.
  if (container instanceof MvRegister) return (container.toJSON() as JsonValue[]).slice(0, 1)
  if (container instanceof Tree) {
    return Array.from(container, (node) => [node.id, container.parent(node.id)?.id ?? null, fieldsIn(node)])
  }
  if (!(container instanceof OrMap)) return container.toJSON()
  const keys = container.keys().sort()
  return keys.map((key) => [key, described(below(container, key))])
}

function fieldsIn(record: Struct): JsonValue {
  const fields = fieldsOf(record)
  if (fields.length > 0 && mayBeRichText(record)) {
    const rich = richTextOf(record)
    return rich.length === 0 ? [] : (rich.toJSON() as JsonValue)
  }
  return fields.flatMap(([name, field]) => {
    const content = contentIn(field)
    return !content || (Array.isArray(content) && content.length === 0) ? [] : [[name, tagOf(field), content]]
  })
}
