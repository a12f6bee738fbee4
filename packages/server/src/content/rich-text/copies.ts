/** Copies rich text via ProseMirror JSON, because stored formats refer to character ids that a copy lacks. */
import { type Container, isSameJson, type JsonValue, type RichMark, type RichNode, Struct } from '@joinery/core'
import { type Found, fieldsOf, isArray, isObject } from '@joinery/core/internal'
import type { Lineage } from '../records/context.ts'
import { contentOf } from '../records/places.ts'
import { childAt } from '../records/pointers.ts'
import { isStoredForm, mayBeRichText, overlappingIn, richTextOf } from './stored.ts'

interface Copy {
  /** The original's stored form, as returned by GET. */
  readonly stored: JsonValue
  readonly prosemirror: JsonValue
}

/** Returns a copy of each rich text nested in a value. */
export function copiesIn(found: Found): Copy[] {
  if (!(found instanceof Struct)) return [...contentOf(found)].flatMap(copiesIn)
  if (mayBeRichText(found)) return [{ stored: found.toJSON(), prosemirror: documentOf(found) }]
  return fieldsOf(found).flatMap(([, field]) => copiesIn(field))
}

/** Converts to ProseMirror JSON. Overlapping marks keep their `type/id` names, so the copy recognizes them. */
function documentOf(stored: Struct): JsonValue {
  const rich = richTextOf(stored)
  const overlapping = new Set(overlappingIn(rich.blocks()))
  const named = (mark: RichMark): RichMark =>
    overlapping.has(mark.type)
      ? { ...mark, type: `${mark.type}/${mark.attrs?.id ?? JSON.stringify(mark.attrs ?? {})}` }
      : mark
  const visit = ({ marks, content, ...node }: RichNode): RichNode => ({
    ...node,
    ...(marks && { marks: marks.map(named) }),
    ...(content && { content: content.map(visit) }),
  })
  return visit(rich.toJSON()) as JsonValue
}

/** Replaces each moved or copied rich text in a value with its writable `{ prosemirror }` form. */
export function withCopies(
  value: JsonValue,
  target: Container | undefined,
  copies: readonly Copy[],
  lineage: Lineage,
): JsonValue {
  if (copies.length === 0) return value
  const [present, origins] = [target?.toJSON(), lineage.get(target)]
  if (!lineage.has(target) && isSameJson(present, value)) return value
  const at = (step: JsonValue, inner: JsonValue): JsonValue => withCopies(inner, childAt(target, step), copies, lineage)
  if (isArray(value)) {
    if (origins !== undefined) return value.map((element, index) => at(origins[index] ?? null, element))
    const free = isArray(present) ? [...present] : []
    return value.map((element) => {
      const index = free.findIndex((each) => isSameJson(each, element))
      return index < 0 ? at(null, element) : (free.splice(index, 1)[0] as JsonValue)
    })
  }
  if (!isObject(value)) return value
  const isFormatted = isStoredForm(value) || isStoredForm(present ?? null)
  const copy = isFormatted ? copies.find(({ stored }) => isSameJson(stored, value)) : undefined
  if (copy !== undefined) return { prosemirror: copy.prosemirror }
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, at(name, inner)]))
}
