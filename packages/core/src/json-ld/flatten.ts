/** Reads expanded JSON-LD into a dataset. Unlike `jsonld.flatten`, it is synchronous and keeps blank node labels. */
import type { JsonValue } from '../codec/json.ts'
import { isArray, isObject, type JsonArray, type JsonObject } from '../codec/json-shapes.ts'
import { refuse } from '../errors.ts'
import { isLasting } from './blank-nodes.ts'
import { addValue, type Dataset, nodeKey, splitKey } from './dataset.ts'
import { invalid, isAbsolute, isBlank, isId, type Term, TYPE, valueTerm } from './terms.ts'
import type { LinkedDataJson } from './types.ts'

const NOT_EXPANDED = 'expected expanded JSON-LD, such as the result of `await parseJsonLd()`'
/** The keywords of a node that RDF cannot express. */
const UNSTORED = /^@(?:index|default|embed|explicit|omitDefault|requireAll|language|direction)$/
const MEMBERS = ['@graph', 'context', 'contexts']

/** @param safe whether to throw for statements that RDF cannot express, instead of dropping them. */
export function flatten(value: LinkedDataJson, safe = true): Dataset {
  if (!isObject(value) || Object.keys(value).some((name) => !MEMBERS.includes(name))) {
    refuse('CORE_VALUE_INVALID', NOT_EXPANDED)
  }
  const reader = new NodeReader(safe)
  for (const node of arrayOf(value['@graph'])) reader.node(node, '')
  return reader.dataset
}

const arrayOf = (value: unknown): JsonArray => (isArray(value) ? value : invalid(NOT_EXPANDED, value))
const objectOf = (value: unknown): JsonObject => (isObject(value) ? value : invalid(NOT_EXPANDED, value))

class NodeReader {
  readonly dataset: Dataset = new Map()
  readonly #safe: boolean
  readonly #labels = new Map<unknown, string>()

  constructor(safe: boolean) {
    this.#safe = safe
  }

  /** Adds a node and everything nested in it, and returns its id. */
  node(value: JsonValue, graph: string): string {
    const node = objectOf(value)
    const id = node['@id'] === undefined ? this.#label(Symbol()) : this.#id(node['@id'])
    const key = nodeKey(graph, id)
    for (const [name, member] of Object.entries(node)) {
      if (name === '@reverse') this.#reverse(objectOf(member), graph, id)
      else if (UNSTORED.test(name)) this.#drop(`safe mode refuses to drop data (${name})`, member)
      else if (name !== '@id') this.#member(key, name, arrayOf(member))
    }
    return id
  }

  #member(key: string, name: string, values: JsonArray): void {
    const [graph, id] = splitKey(key)
    for (const value of values) {
      if (name === '@type') this.#type(key, value)
      else if (name === '@graph') this.node(value, id || invalid('a graph with an empty name needs a base', id))
      else if (name === '@included') this.node(value, graph)
      else this.#add(key, name, this.#term(value, graph))
    }
  }

  #type(key: string, type: JsonValue): void {
    // In safe mode, parsing has already refused relative types.
    if (this.#safe || isAbsolute(`${type}`) || isBlank(`${type}`)) this.#add(key, TYPE, `<${this.#id(type)}`)
  }

  #reverse(properties: JsonObject, graph: string, id: string): void {
    for (const [predicate, nodes] of Object.entries(properties)) {
      for (const node of arrayOf(nodes)) this.#add(nodeKey(graph, this.node(node, graph)), predicate, `<${id}`)
    }
  }

  #term(value: JsonValue, graph: string): Term | undefined {
    const object = objectOf(value)
    if ('@index' in object) this.#drop('safe mode refuses to drop data (@index)', object)
    if ('@value' in object) return valueTerm(object) ?? this.#drop('invalid literal', object)
    if ('@id' in object && !isId(object['@id'])) return this.#drop('invalid id', object)
    if (!('@list' in object)) return `<${this.node(object, graph)}`
    const items = arrayOf(object['@list']).map((item) => this.#term(item, graph))
    return items.filter((item) => item !== undefined)
  }

  #add(key: string, predicate: string, term: Term | undefined): void {
    if (!isAbsolute(predicate)) this.#drop('a property must be an absolute IRI', predicate)
    else if (term !== undefined) addValue(this.dataset, key, predicate, term)
  }

  #id(id: JsonValue): string {
    if (!isId(id)) invalid('invalid id', id)
    return isBlank(id) && !isLasting(id) ? this.#label(id) : id
  }

  #label(source: unknown): string {
    const label = this.#labels.get(source) ?? `_:b${this.#labels.size}`
    this.#labels.set(source, label)
    return label
  }

  #drop(what: string, value: JsonValue): undefined {
    return this.#safe ? invalid(what, value) : undefined
  }
}
