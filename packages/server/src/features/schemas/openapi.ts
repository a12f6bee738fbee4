/** Describes a tenant's documents with their own types, for the generators of clients. */
import type { JsonValue } from '@joinery/core'
import { isObject, type JsonObject } from '@joinery/core/internal'
import type { FieldType, SchemaDescription } from '@joinery/core/json-schema'
import { ID } from '../../content/records/record-ids.ts'
import { elementsOf, initialValueOf, isRecord, nameOf } from './field-types.ts'
import type { DescribedQuery } from './openapi-queries.ts'

const STRING = { type: 'string' }
const CALLER = ['X-Tenant-ID', 'X-Node-ID'].map((name) => ({ name, in: 'header', required: true, schema: STRING }))
const REFUSED = { description: 'A refusal, as problem details (RFC 9457).' }
/** The keywords that are copied from constraints. Others could refer to definitions that are not copied. */
const COPIED = /^(?:type|enum|const|format|pattern|title|description|multipleOf|(?:m(?:in|ax)|exclusive)\w+)$/
const DEPTH_MAX = 8
const NODES_MAX = 5_000

export function openApiOf(
  schemas: readonly SchemaDescription[],
  queries: readonly DescribedQuery[],
  mountPath: string,
): JsonObject {
  const paths: Record<string, JsonValue> = {}
  const components: Record<string, JsonValue> = {}
  for (const schema of schemas) {
    const stem = nameFor(schema.prefix)
    let name = stem
    for (let n = 2; [name, `${name}Document`].some((each) => Object.hasOwn(components, each)); n += 1) name = stem + n
    const state = { id: STRING, type: STRING, version: { type: 'integer' }, storeId: STRING, incarnation: STRING }
    const value = { $ref: `#/components/schemas/${name}` }
    components[name] = new Describer(schema.constraints as JsonObject | undefined).root(schema.types)
    components[`${name}Document`] = { type: 'object', required: ['value'], properties: { ...state, value } }
    paths[`/v1/docs/${encodeURIComponent(schema.prefix)}{name}`] = pathOf(name)
  }
  for (const { path, parameters, answer, ...about } of queries) {
    const page = { description: 'One page, in order.', content: { 'application/json': { schema: answer } } }
    paths[path] = {
      get: { ...about, parameters: [...CALLER, ...parameters], responses: { 200: page, default: REFUSED } },
    }
  }
  const securitySchemes = {
    key: { type: 'apiKey', in: 'header', name: 'X-API-Key' },
    token: { type: 'http', scheme: 'bearer' },
  }
  return {
    openapi: '3.1.0',
    info: { title: 'Joinery documents', version: '1' },
    servers: [{ url: mountPath || '/' }],
    security: [{ key: [] }, { token: [] }],
    paths,
    components: { schemas: components, securitySchemes },
  }
}

function nameFor(prefix: string): string {
  const words = prefix.match(/[a-z][a-z0-9]*/gi) ?? ['Any']
  return words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join('')
}

const optionalHeader = (name: string, description: string) => ({ name, in: 'header', description, schema: STRING })

function pathOf(name: string): JsonObject {
  const content = { 'application/json': { schema: { $ref: `#/components/schemas/${name}Document` } } }
  return {
    parameters: [{ name: 'name', in: 'path', required: true, schema: STRING }, ...CALLER],
    get: { operationId: `get${name}`, responses: { 200: { description: 'The document.', content }, default: REFUSED } },
    put: {
      operationId: `put${name}`,
      description: 'With `version`, writes only what differs from that version, and merges it with concurrent edits.',
      parameters: [
        optionalHeader('Idempotency-Key', 'Makes a retry safe. Use a new key for each change.'),
        optionalHeader('If-None-Match', '`*` if the document must not exist yet.'),
      ],
      requestBody: { required: true, content },
      responses: {
        200: { description: 'Merged.', content },
        201: { description: 'Created.', content },
        default: REFUSED,
      },
    },
    delete: { operationId: `delete${name}`, responses: { 200: { description: 'Deleted.' }, default: REFUSED } },
  }
}

/** Combines the structure of a schema with what its constraints say about each value. */
class Describer {
  readonly #constraints: JsonObject
  #left = NODES_MAX

  constructor(constraints: JsonObject = {}) {
    this.#constraints = constraints
  }

  root(types: FieldType): JsonObject {
    return this.#typed(types, this.#constraints)
  }

  #typed(type: FieldType, given: JsonValue | undefined, extra: JsonObject = {}): JsonObject {
    const constraints = this.#resolved(given)
    if (isRecord(type)) {
      const known = isObject(constraints.properties) ? constraints.properties : {}
      const fields = Object.entries(type).map(([name, field]) => [name, this.#typed(field, known[name])])
      const { required } = constraints
      return { type: 'object', properties: { ...extra, ...Object.fromEntries(fields) }, ...(required && { required }) }
    }
    const [name, inner, initial] = [nameOf(type), elementsOf(type), initialValueOf(type)]
    if (name === 'richtext') return { type: 'string', contentMediaType: 'text/markdown' }
    if (name === 'lww') return { ...this.#plain(constraints, 0), ...(initial !== undefined && { default: initial }) }
    if (inner === undefined) return { ...kindOf(initial), ...this.#plain(constraints, 0) }
    if (name === 'ormap')
      return { type: 'object', additionalProperties: this.#typed(inner, constraints.additionalProperties) }
    const own =
      name === 'tree' ? { id: STRING, children: { type: 'array', items: { type: 'object' } } } : { [ID]: STRING }
    return { type: 'array', items: this.#typed(inner, constraints.items, own) }
  }

  #plain(given: JsonValue | undefined, depth: number): JsonObject {
    this.#left -= 1
    if (depth > DEPTH_MAX || this.#left < 0) return {}
    const below = (each: JsonValue): JsonObject => this.#plain(each, depth + 1)
    const keywords = Object.entries(this.#resolved(given)).flatMap(([keyword, value]): [string, JsonValue][] => {
      if (COPIED.test(keyword) || keyword === 'required') return [[keyword, value]]
      if (keyword === 'items' && isObject(value)) return [[keyword, below(value)]]
      if (/^(?:any|one)Of$/.test(keyword) && Array.isArray(value)) return [['anyOf', value.map(below)]]
      if (keyword !== 'properties' || !isObject(value)) return []
      return [[keyword, Object.fromEntries(Object.entries(value).map(([name, each]) => [name, below(each)]))]]
    })
    return Object.fromEntries(keywords)
  }

  #resolved(schema: JsonValue | undefined): JsonObject {
    if (!isObject(schema)) return {}
    const steps = typeof schema.$ref === 'string' ? schema.$ref.split('/').slice(1) : undefined
    const target = steps?.reduce<JsonValue | undefined>(
      (at, step) => (isObject(at) ? at[step] : undefined),
      this.#constraints,
    )
    return isObject(target) ? { ...target, ...schema } : schema
  }
}

function kindOf(initial: JsonValue | undefined): JsonObject {
  if (Array.isArray(initial)) return { type: 'array', items: {} }
  return { type: typeof initial === 'number' ? 'integer' : typeof initial }
}
