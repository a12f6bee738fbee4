/** Finds content that a document keeps for its users, but that its JSON does not show. */
import type { JsonValue } from './codec/json.ts'
import type { Doc } from './document/full-doc.ts'
import type { Container } from './kernel/container.ts'
import * as $ from './kernel/members.ts'
import { tags } from './types/tags.ts'
import { TreeState } from './types/tree-state.ts'

/**
 * The values of deleted tree nodes that `restore` can bring back, and of fields that share their name with a field of
 * another type. The document must have been loaded without a schema. O(document).
 */
export function hiddenValues(doc: Pick<Doc, 'find'>): JsonValue[] {
  const found: JsonValue[] = []
  const visitHidden = (container: Container): void => {
    const json = container.toJSON()
    found.push(json)
    visit(container, json)
  }
  const visit = (container: Container | undefined, json: JsonValue): void => {
    if (container === undefined || !isObject(json)) return
    if (container instanceof TreeState) {
      for (const { record, shows } of container[$.records]()) {
        if (shows) visit(record, record.toJSON())
        else visitHidden(record)
      }
      return
    }
    for (const [step, value] of Object.entries(json)) {
      if (isObject(value)) visit(container[$.find]?.(step), value)
      if (container[$.tag] === tags.struct) for (const field of shadowedFields(container, step)) visitHidden(field)
    }
  }
  const root = doc.find([])
  visit(root, root?.toJSON() ?? null)
  return found
}

const isObject = (json: JsonValue): json is JsonValue & object => typeof json === 'object' && json !== null

const ALL_TAGS = Object.values(tags)

function shadowedFields(struct: Container, name: string): Container[] {
  const shown = struct[$.find]?.(name)
  return ALL_TAGS.flatMap((tag) => (tag === shown?.[$.tag] ? [] : (struct[$.find]?.(name, tag) ?? [])))
}
