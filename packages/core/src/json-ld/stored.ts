/** The stored map of nodes and contexts. Reads skip whatever is malformed, and writes are validated first. */
import { isSameJson } from '../codec/difference.ts'
import { type JsonValue, normalizeJson } from '../codec/json.ts'
import { isObject } from '../codec/json-shapes.ts'
import { takesMore } from '../codec/utf8.ts'
import { orMap } from '../document/schema.ts'
import { refuse } from '../errors.ts'
import * as $ from '../kernel/members.ts'
import * as limits from '../limits.ts'
import { pushTo } from '../lists.ts'
import { takenIds } from '../types/new-ids.ts'
import type { OrMap } from '../types/or-map.ts'
import * as tags from '../types/tag-numbers.ts'
import { lastingId } from './blank-nodes.ts'
import { type Dataset, type Properties, splitKey } from './dataset.ts'
import type { Mode, ValueKeys } from './entries.ts'
import { checkTerm, distinct, Property } from './property.ts'
import { invalid, isAbsolute, isId, type Term } from './terms.ts'
import type { Contexts, LinkedDataJson } from './types.ts'
import { observeUndo } from './undo.ts'
import { Vocabulary } from './vocabulary.ts'

/** The name of the struct's only field, by which hosts recognize linked data. */
export const FIELD = 'rdf1'
const CONTEXT = '@context'
const REMOTE = '@context '
/** The room that a key needs after its predicate. */
const SUFFIX_BYTES = 64

/** What the schema declares. */
export interface Settings {
  readonly context: JsonValue | undefined
  readonly contexts: Contexts
  readonly vocabulary: Vocabulary
  readonly modes: ReadonlyMap<string, Mode>
}

/** Returns the new values of a property. */
type Update = (property: Property, terms: Term[], key: string, predicate: string) => Term[]

/** The vocabularies of stored contexts, which can have thousands of terms. */
const vocabularies = new WeakMap<OrMap, { readonly context: JsonValue; readonly vocabulary: Vocabulary }>()

export class Stored {
  readonly map: OrMap
  readonly settings: Settings

  constructor(map: OrMap, settings: Settings) {
    this.map = map
    this.settings = settings
  }

  get context(): JsonValue | undefined {
    return this.settings.context ?? this.map.getLww(CONTEXT)
  }

  get contexts(): Contexts {
    const keys = this.map.keys().filter((key) => key.startsWith(REMOTE) && !key.includes('\t'))
    const stored = keys.map((key) => [key.slice(REMOTE.length), this.map.getLww(key) ?? null])
    return { ...Object.fromEntries(stored), ...this.settings.contexts }
  }

  get vocabulary(): Vocabulary {
    const { context } = this
    if (context === undefined || context === this.settings.context) return this.settings.vocabulary
    const known = vocabularies.get(this.map)
    if (known?.context === context) return known.vocabulary
    const vocabulary = new Vocabulary(context, this.contexts)
    vocabularies.set(this.map, { context, vocabulary })
    return vocabulary
  }

  /** Validates the contexts of a parsed document, and returns a function that stores those that are new. */
  planContexts({ context, contexts = {} }: LinkedDataJson, replaces: boolean): () => void {
    if (!isObject(contexts)) invalid('expected contexts by URL', contexts)
    // The context of an export that was compacted with the schema's context is no edit.
    if (context !== undefined && this.map.size > 0 && isSameJson(this.settings.context, context)) return () => undefined
    const isNew = context !== undefined && (replaces || !this.map.has(CONTEXT))
    const entries = Object.entries(contexts).map(([url, value]): [string, JsonValue] => [REMOTE + url, value])
    if (isNew) entries.push([CONTEXT, context])
    for (const [key, value] of entries) {
      checkSize(key, limits.keyBytesMax)
      normalizeJson(value)
    }
    return () => {
      for (const [key, value] of entries) if (!isSameJson(this.map.getLww(key), value)) this.map.setLww(key, value)
    }
  }

  /** Returns an unused blank node id. `content` tells the nodes of different seeds apart, which share an actor. */
  newBlank(content: string): string {
    return lastingId(takenIds(this.map)() + content)
  }

  /** Returns the sorted keys of the nodes, including those without values. */
  keys(): string[] {
    return this.map.keys().filter(isNodeKey).sort()
  }

  #find(key: string): OrMap | undefined {
    return isNodeKey(key) ? (this.map[$.find](key, tags.ormap) as OrMap | undefined) : undefined
  }

  /** Reads the keys of a node once, for access to several of its properties. */
  #open(key: string): { readonly predicates: string[]; property(predicate: string): Property } {
    let node = this.#find(key)
    const groups = groupKeys(node?.keys() ?? [])
    const open = (): OrMap => {
      node ??= this.map.open(key, orMap())
      observeUndo(node)
      return node
    }
    return {
      predicates: [...groups.keys()].filter(isAbsolute).sort(),
      property: (predicate) =>
        new Property(open, predicate, groups.get(predicate) ?? new Map(), this.settings.modes.get(predicate)),
    }
  }

  property(key: string, predicate: string): Property {
    return this.#open(key).property(predicate)
  }

  /** Returns the visible values of a node, or the hidden ones. */
  node(key: string, which: 'terms' | 'conflicts' = 'terms'): Properties {
    const { predicates, property } = this.#open(key)
    const all = predicates.map((predicate) => [predicate, property(predicate)[which]] as const)
    return new Map(all.filter(([, terms]) => terms.length > 0))
  }

  dataset(which?: 'conflicts'): Dataset {
    const nodes = this.keys().map((key) => [key, this.node(key, which)] as const)
    return new Map(nodes.filter(([, properties]) => properties.size > 0))
  }

  /** Returns the properties of `dataset` whose visible values `update` changes, with their new values. */
  changes(dataset: Dataset, update: Update, clearsOthers = false): Dataset {
    const changes: Dataset = new Map()
    for (const [key, properties] of dataset) {
      const node = this.#open(key)
      const changed: Properties = new Map()
      for (const predicate of new Set([...properties.keys(), ...(clearsOthers ? node.predicates : [])])) {
        const property = node.property(predicate)
        const terms = distinct(update(property, properties.get(predicate) ?? [], key, predicate))
        if (!property.shows(terms)) changed.set(predicate, terms)
      }
      if (changed.size > 0) changes.set(key, changed)
    }
    return changes
  }

  /** Replaces the values of the given properties. Changes nothing if one of them is invalid. */
  write(changes: Dataset): void {
    this.map[$.requireOpen]()
    checkDataset(changes, this.settings.modes)
    for (const [key, properties] of changes) {
      const node = this.#open(key)
      for (const [predicate, terms] of properties) node.property(predicate).write(terms)
      if (this.#find(key)?.size === 0) this.map.remove(key)
    }
  }

  writeProperty(key: string, predicate: string, terms: readonly Term[]): void {
    this.write(new Map([[key, new Map([[predicate, distinct(terms)]])]]))
  }
}

/** Throws unless all nodes can be stored. */
export function checkDataset(dataset: Dataset, modes?: Settings['modes']): void {
  for (const [key, properties] of dataset) {
    if (!isNodeKey(key)) invalid('invalid id', key.trim())
    checkSize(key, limits.keyBytesMax)
    for (const [predicate, terms] of properties) {
      if (terms.length > 0) checkSize(predicate, limits.keyBytesMax - SUFFIX_BYTES)
      if (terms.length > 1 && modes?.has(predicate)) {
        invalid(`${predicate} takes one value, but was given several in the node`, splitKey(key)[1])
      }
      terms.forEach(checkTerm)
    }
  }
}

function isNodeKey(key: string): boolean {
  const parts = key.split('\t')
  return parts.length === 2 && parts.every(isId)
}

function checkSize(iri: string, bytesMax: number): void {
  if (takesMore(normalizeJson(iri), bytesMax)) {
    refuse('CORE_LIMIT_EXCEEDED', `an IRI is longer than ${bytesMax} bytes: ${iri.trim().slice(0, 100)}`)
  }
}

/** Groups the keys of a node by predicate and value. */
function groupKeys(keys: readonly string[]): Map<string, ValueKeys> {
  const groups = new Map<string, ValueKeys>()
  for (const key of keys) {
    const [predicate = '', id, edit, excess] = key.split('\t')
    if (id === undefined || excess !== undefined) continue
    const values: ValueKeys = groups.get(predicate) ?? new Map()
    groups.set(predicate, values)
    if (edit !== undefined) pushTo(values, `${predicate}\t${id}`, edit)
    else if (!values.has(key)) values.set(key, [])
  }
  return groups
}
