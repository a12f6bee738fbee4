/** Reads a document for the console, with each rich text as a node tree instead of its stored form. */
import { type Container, Doc, type JsonValue, type Path, richText, Tree } from '@joinery/core'
import { childOf, isArray, isObject, type JsonObject } from '@joinery/core/internal'
import { newActor } from '@joinery/core/system'
import { isRichText, isStoredForm } from '../content/rich-text/stored.ts'
import type { DocumentValue } from '../types.ts'
import type { ReadableValue } from './answers.ts'

/** @param get reads the document, including its encoded form if `bytes` is true. */
export async function readableValue(get: (bytes: boolean) => Promise<DocumentValue>): Promise<ReadableValue> {
  const plain = await get(false)
  if (plain.type !== 'doc' || !containsRichText(plain.value)) return { ...plain, richTexts: [] }
  // Formats refer to characters by id, and only the encoded document has the ids.
  const { bytes = '', ...shown } = await get(true)
  const doc = Doc.load(Buffer.from(bytes, 'base64'), { actor: newActor('reader') })
  const richTexts: Path[] = []
  return { ...shown, value: convert(doc.find([]), shown.value, [], richTexts), richTexts }
}

function containsRichText(value: JsonValue): boolean {
  if (typeof value !== 'object' || value === null) return false
  return isStoredForm(value) || Object.values(value).some(containsRichText)
}

/** Converts the rich texts in `json`, the value of `container`, and adds their paths to `found`. */
function convert(container: Container | undefined, json: JsonValue, path: Path, found: Path[]): JsonValue {
  if (container === undefined) return json
  if (container instanceof Tree) return convertNodes(container, json, path, found)
  if (isStoredForm(json) && isRichText(container)) {
    found.push(path)
    return richText().handle(container).toJSON() as JsonValue
  }
  const child = (value: JsonValue, step: string | number): JsonValue =>
    typeof value === 'object' ? convert(childOf(container, step), value, [...path, step], found) : value
  if (isArray(json)) return json.map(child)
  if (!isObject(json)) return json
  return Object.fromEntries(Object.entries(json).map(([key, value]) => [key, child(value, key)]))
}

function convertNodes(tree: Tree, nodes: JsonValue, path: Path, found: Path[]): JsonValue {
  return (nodes as JsonObject[]).map(({ children = [], ...node }, index) => ({
    ...(convert(tree.byId(node.id as string), node, [...path, index], found) as JsonObject),
    children: convertNodes(tree, children, [...path, index, 'children'], found),
  }))
}
