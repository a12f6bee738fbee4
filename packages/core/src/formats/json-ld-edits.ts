/** Marks an editable export of linked data, and finds out which of its properties the file's editor has changed. */
import { canonicalJson } from '../codec/canonical-json.ts'
import { isSameJson } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import { isArray, type JsonObject } from '../codec/json-shapes.ts'
import type { Doc } from '../document/full-doc.ts'
import { refuse } from '../errors.ts'
import { isLocal } from '../json-ld/blank-nodes.ts'
import { nodeKey, splitKey } from '../json-ld/dataset.ts'
import { isBlank } from '../json-ld/terms.ts'
import type { LinkedDataJson } from '../json-ld/types.ts'
import { type Base, baseOf, formatBase, parseBase } from './base.ts'
import { existingName, jsonLdFormat } from './fields.ts'
import { editorOf, formatFingerprints, shortHash } from './fingerprints.ts'
import { shown, type Warning } from './warnings.ts'

/** The properties of nodes, by `nodeKey`. */
export type Nodes = ReadonlyMap<string, JsonObject>

export interface Origin {
  readonly base: Base
  /** Those of each exported node, by the hash of its key. */
  readonly fingerprints: ReadonlyMap<string, string>
}

/** JSON-LD processors ignore a key that looks like a keyword. */
const MEMBER = '@joinery'
const MEMBER_TEXT = /"@joinery"\s*:\s*"([^"\\]*)"\s*,|,?\s*"@joinery"\s*:\s*"([^"\\]*)"\s*(?=\})/

const hashOfKey = (key: string): string => shortHash(key, 8)

/** The order of a property's values has no meaning in RDF, so other programs may change it. */
const unordered = (values: JsonValue | undefined): JsonValue =>
  isArray(values) ? values.map(canonicalJson).sort() : null

export function nodesIn(
  nodes: LinkedDataJson['@graph'],
  graph = '',
  found: Map<string, JsonObject> = new Map(),
): Nodes {
  for (const { '@id': id, '@graph': inner, ...properties } of nodes) {
    if (Object.keys(properties).length > 0) found.set(nodeKey(graph, `${id}`), properties)
    if (inner) nodesIn(inner as typeof nodes, `${id}`, found)
  }
  return found
}

export function graphOf(nodes: Nodes): LinkedDataJson['@graph'] {
  return Array.from(nodes, ([key, properties]) => {
    const [graph, id] = splitKey(key)
    const node = { '@id': id, ...properties }
    return graph === '' ? node : { '@id': graph, '@graph': [node] }
  })
}

/** Makes the export of a whole field editable. */
export function withOrigin(exported: JsonObject, doc: Doc, field: string | undefined, version: number): JsonObject {
  const name = existingName(doc, jsonLdFormat, field)
  const nodes = Array.from(nodesIn(doc.field(name, jsonLdFormat.spec).toJSON()['@graph']), ([key, properties]) => {
    const cells = new Map(Object.entries(properties).map(([predicate, values]) => [predicate, unordered(values)]))
    return `${hashOfKey(key)}:${formatFingerprints(cells)}`
  })
  return { ...exported, [MEMBER]: [formatBase(baseOf(doc, name, version)), ...nodes].join(' ') }
}

/** Separates the mark of an editable export from its text, without parsing, which could round numbers. */
export function takeOrigin(text: string): { readonly text: string; readonly origin: Origin | undefined } {
  const match = MEMBER_TEXT.exec(text)
  if (match === null) return { text, origin: undefined }
  const [baseText = '', ...nodes] = `${match[1] ?? match[2]}`.split(' ')
  const base = parseBase(baseText) ?? refuse('CORE_VALUE_INVALID', `"${MEMBER}" is damaged: restore it from the export`)
  const fingerprints = new Map(nodes.map((node) => node.split(':') as [string, string]))
  return { text: text.replace(MEMBER_TEXT, ''), origin: { base, fingerprints } }
}

export const labelOf = (key: string): string => `node ${shown(splitKey(key)[1])}`

export interface Sides {
  readonly seen: Nodes
  readonly present: Nodes
  readonly filed: Nodes
}

interface Edited {
  readonly nodes: Nodes
  readonly warnings: Warning[]
}

/** Returns `seen` with the edits of the file. */
export function editedNodes({ seen, present, filed }: Sides, origin: Origin, isComplete: boolean): Edited {
  const nodes = new Map(seen)
  const warnings: Warning[] = []
  for (const [key, properties] of filed) {
    const [stored, fingerprints] = [seen.get(key), origin.fingerprints.get(hashOfKey(key))]
    if (fingerprints === undefined) nodes.set(key, { ...stored, ...properties })
    else if (stored) nodes.set(key, edited(key, [stored, present.get(key), properties], fingerprints, warnings))
    // The node has been deleted since the export. It comes back, whole, if the file has edited it.
    else if (!isAsExported(properties, fingerprints)) nodes.set(key, properties)
  }
  for (const [key, stored] of seen) {
    const fingerprints = origin.fingerprints.get(hashOfKey(key))
    if (filed.has(key) || fingerprints === undefined || !present.has(key)) continue
    const mayDelete = isComplete || isBlank(splitKey(key)[1])
    if (mayDelete && isAsExported(stored, fingerprints) && isAsExported(present.get(key) ?? {}, fingerprints)) {
      nodes.delete(key)
    } else {
      const reason = mayDelete ? 'because it has changed since the export' : 'unless you import with "replace"'
      warnings.push({ kind: 'not-deleted', message: `${labelOf(key)} is not in the file, and stays ${reason}` })
    }
  }
  dropOrphans(nodes, filed)
  return { nodes, warnings }
}

function isAsExported(properties: JsonObject, fingerprints: string): boolean {
  return Object.entries(properties).every(
    ([name, values]) => editorOf(fingerprints, name, unordered(values), null) === 'file',
  )
}

type Versions = readonly [stored: JsonObject, present: JsonObject | undefined, filed: JsonObject]

function edited(
  key: string,
  [stored, present, filed]: Versions,
  fingerprints: string,
  warnings: Warning[],
): JsonObject {
  const result = new Map(Object.entries(stored))
  for (const name of new Set([...Object.keys(stored), ...Object.keys(filed)])) {
    const values = filed[name] ?? null
    if (isSameJson(stored[name], values) || (present && isSameJson(present[name] ?? null, values))) continue
    const editor = editorOf(fingerprints, name, unordered(stored[name]), unordered(values))
    if (editor === 'file' && values === null) result.delete(name)
    else if (editor === 'file') result.set(name, values)
    else if (editor === 'both') {
      const problem = `${shown(name)} has changed since the export, whose version is no longer kept`
      warnings.push({
        kind: 'not-imported',
        message: `${labelOf(key)}: ${problem}; the file's ${shown(values)} was not imported`,
      })
    } else continue
    if (editor === 'file' && present && !isSameJson(present[name] ?? null, stored[name] ?? null)) {
      warnings.push({ kind: 'conflict', message: `${labelOf(key)}: ${shown(name)} was edited on both sides` })
    }
  }
  return Object.fromEntries(result)
}

/** Removes the file's new blank nodes whose only references were in edits that were left out. */
function dropOrphans(nodes: Map<string, JsonObject>, filed: Nodes): void {
  const referencesIn = (some: Nodes): Set<string> =>
    new Set(Array.from(JSON.stringify([...some.values()]).matchAll(/"@id":"(_:[^"\\]*)"/g), ([, id]) => `${id}`))
  const nested = referencesIn(filed)
  for (let size = -1; size !== nodes.size; ) {
    size = nodes.size
    const referenced = referencesIn(nodes)
    for (const key of nodes.keys()) {
      const [, id] = splitKey(key)
      if (isLocal(id) && nested.has(id) && !referenced.has(id)) nodes.delete(key)
    }
  }
}
