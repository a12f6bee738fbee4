/** The stored map of nodes and contexts. Reads skip whatever is malformed, and writes are validated first. */
import { isReservedActor } from '../../causality/reserved-actors.ts'
import { isSameJson } from '../../codec/difference.ts'
import { type JsonValue, normalizeJson } from '../../codec/json.ts'
import { isObject } from '../../codec/json-shapes.ts'
import { takesMore } from '../../codec/utf8.ts'
import { orMap } from '../../document/schema.ts'
import { CoreError, refuse } from '../../errors.ts'
import * as $ from '../../kernel/members.ts'
import { SELF } from '../../kernel/site.ts'
import * as limits from '../../limits.ts'
import { takenIds } from '../../types/new-ids.ts'
import type { OrMap } from '../../types/or-map.ts'
import * as tags from '../../types/tag-numbers.ts'
import { lastingId } from './blank-nodes.ts'
import { type Dataset, type Properties, propertiesIn, splitKey } from './dataset.ts'
import { groupKeys } from './entries.ts'
import { isDeleted } from './migrations/tombstones.ts'
import { checkTerm, distinct, Property } from './property.ts'
import { declaredRule, declareRules, obeys, type Rule, type Rules, withdrawRule } from './rules.ts'
import { invalid, isAbsolute, isId, type Term } from './terms.ts'
import type { Contexts, LinkedDataJson } from './types.ts'
import { observeUndo } from './undo.ts'
import { Vocabulary } from './vocabulary.ts'

/** The name of the struct's only field, by which hosts recognize linked data. */
export const FIELD = 'rdf1'
const CONTEXT = '@context'
const REMOTE = '@context '
const EMBEDDED = '@embedded'
/** The room that a key needs after its predicate. */
const SUFFIX_BYTES = 64

/** What the schema declares. */
export interface Settings {
  readonly context: JsonValue | undefined
  readonly contexts: Contexts
  readonly vocabulary: Vocabulary
  /** Undefined on a host, which follows the rules that applications have stored in the field. */
  readonly rules: Rules | undefined
}

/** A node's keys, read once for access to several of its properties. */
interface OpenNode {
  /** Whether a tombstone hides what concurrent edits have left of the node. */
  readonly isDeleted: boolean
  readonly predicates: string[]
  property(predicate: string): Property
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

  /** Whether a seed or migration is being written. Their bytes identify them, so they never get new kinds of keys. */
  get isFrozen(): boolean {
    return isReservedActor(this.map[$.place].site.actors.id(SELF))
  }

  /** Returns the rule from the schema or, on a host, from the field. */
  rule(predicate: string): Rule | undefined {
    const { rules } = this.settings
    return rules ? rules.get(predicate) : declaredRule(this.map, predicate)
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

  /** @param showsDeleted whether to read a deleted node, instead of treating it as empty. */
  #open(key: string, showsDeleted = false): OpenNode {
    let node = this.#find(key)
    const keys = node?.keys() ?? []
    const deleted = node !== undefined && isDeleted(node, keys)
    const groups = groupKeys(deleted && !showsDeleted ? [] : keys)
    const open = (): OrMap => {
      node ??= this.map.open(key, orMap())
      observeUndo(node)
      return node
    }
    return {
      isDeleted: deleted,
      predicates: [...groups.keys()].filter(isAbsolute).sort(),
      property: (predicate) => new Property(open, predicate, groups.get(predicate) ?? new Map(), this.rule(predicate)),
    }
  }

  /** Returns the predicate under which the file that created a node had embedded it. */
  embedding(key: string): JsonValue | undefined {
    return this.#find(key)?.getLww(EMBEDDED)
  }

  property(key: string, predicate: string): Property {
    return this.#open(key).property(predicate)
  }

  /** Returns the hidden values of a property. */
  conflicts(key: string, predicate: string): Term[] {
    return conflictsOf(this.#open(key, true), predicate)
  }

  /** Returns the visible values of a node, or the hidden ones. */
  node(key: string, which: 'terms' | 'conflicts' = 'terms'): Properties {
    const node = this.#open(key, which === 'conflicts')
    const read = (predicate: string) =>
      which === 'terms' ? node.property(predicate).terms : conflictsOf(node, predicate)
    const all = node.predicates.map((predicate) => [predicate, read(predicate)] as const)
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

  /**
   * Replaces the values of the given properties. Changes nothing if one of them is invalid.
   * @param embedded by id, the predicates under which a file has embedded nodes.
   */
  write(changes: Dataset, embedded?: ReadonlyMap<string, string>): void {
    this.map[$.requireOpen]()
    const { rules } = this.settings
    checkDataset(changes, rules)
    for (const [key, properties] of changes) this.#writeNode(key, properties, embedded?.get(splitKey(key)[1]))
    if (rules === undefined || changes.size === 0 || this.isFrozen) return
    declareRules(this.map, rules)
    for (const [, predicate, terms] of propertiesIn(changes)) {
      if (!rules.has(predicate)) withdrawRule(this.map, predicate, terms)
    }
  }

  #writeNode(key: string, properties: Properties, embedding: string | undefined): void {
    let node = this.#open(key)
    if (node.isDeleted) {
      this.map.remove(key)
      node = this.#open(key)
    }
    for (const [predicate, terms] of properties) node.property(predicate).write(terms)
    const map = this.#find(key)
    if (map?.keys().every((name) => !name.includes('\t'))) this.map.remove(key)
    else if (map !== undefined && !this.isFrozen) {
      if (embedding !== undefined && node.predicates.length === 0) map.setLww(EMBEDDED, embedding)
      let written: OpenNode | undefined
      for (const [predicate, terms] of properties) {
        if (terms.length < 2) continue
        written ??= this.#open(key)
        written.property(predicate).arrange(terms)
      }
    }
  }

  /** Deletes whole nodes. For a node that is already deleted, discards the edits that lost. */
  delete(keys: readonly string[]): void {
    for (const key of keys) this.map.remove(key)
  }

  writeProperty(key: string, predicate: string, terms: readonly Term[]): void {
    this.write(new Map([[key, new Map([[predicate, distinct(terms)]])]]))
  }
}

/** All that is left of a deleted node is hidden. */
function conflictsOf(node: OpenNode, predicate: string): Term[] {
  const { terms, conflicts } = node.property(predicate)
  return node.isDeleted ? [...terms, ...conflicts] : conflicts
}

/** Throws unless all nodes can be stored. */
export function checkDataset(dataset: Dataset, rules?: Rules): void {
  for (const [key, properties] of dataset) {
    if (!isNodeKey(key)) invalid('invalid id', key.trim())
    checkSize(key, limits.keyBytesMax)
    for (const [predicate, terms] of properties) {
      if (terms.length > 0) checkSize(predicate, limits.keyBytesMax - SUFFIX_BYTES)
      checkRule(key, predicate, terms, rules?.get(predicate))
      checkTerms(key, predicate, terms)
    }
  }
}

function checkRule(key: string, predicate: string, terms: readonly Term[], rule: Rule | undefined): void {
  if (rule === undefined || obeys(rule, terms)) return
  const isTranslated = obeys({ mode: rule.mode, isPerLanguage: true }, terms)
  const advice = isTranslated ? ' (list it in "perLanguage" to allow translations)' : ''
  const limit = rule.isPerLanguage ? 'one value per language' : `one value${advice}`
  invalid(`${predicate} takes ${limit}, but was given several in the node`, splitKey(key)[1])
}

/** Throws unless the values of a property can be stored, and names the property in the error. */
export function checkTerms(key: string, predicate: string, terms: readonly Term[]): void {
  try {
    terms.forEach(checkTerm)
  } catch (cause) {
    if (!(cause instanceof CoreError)) throw cause
    const place = `${predicate} of the node ${JSON.stringify(splitKey(key)[1])}`
    throw new CoreError(cause.code, `${place}: ${cause.message.replace(/ at v\b/, '')}`, { cause })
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
