/** Resolves `$ref` within one JSON Schema, by JSON Pointer, `$anchor` or `$id`. */
import { refuse } from '../errors.ts'
import type { JsonSchema } from './keywords.ts'

interface Location {
  /** A JSON Pointer from the root, for errors. */
  readonly path: string
  /** The nearest enclosing schema with an `$id`. URI fragments are resolved against it. */
  readonly resource: JsonSchema
}

export class References {
  readonly #root: JsonSchema
  readonly #locations = new Map<object, Location>()
  readonly #resources = new Map<string, JsonSchema>()
  readonly #anchors: { readonly name: string; readonly schema: JsonSchema }[] = []

  constructor(root: JsonSchema) {
    this.#root = root
    this.#visit(root, { path: '#', resource: root })
  }

  #visit(value: unknown, { path, resource }: Location): void {
    if (typeof value !== 'object' || value === null || this.#locations.has(value)) return
    const schema = value as JsonSchema
    const [uri = '', fragment] = typeof schema.$id === 'string' ? schema.$id.split('#') : []
    const here = { path, resource: uri === '' ? resource : schema }
    this.#locations.set(schema, here)
    if (uri !== '') this.#resources.set(uri, schema)
    for (const name of [fragment, schema.$anchor, schema.$dynamicAnchor]) {
      if (typeof name === 'string') this.#anchors.push({ name, schema })
    }
    for (const [key, inner] of Object.entries(schema)) this.#visit(inner, { ...here, path: `${path}/${key}` })
  }

  pathOf(schema: JsonSchema): string {
    return this.#locations.get(schema)?.path ?? '#'
  }

  /**
   * Resolves a schema's `$ref`. Returns undefined if the target is in another file, and throws `CORE_SCHEMA_INVALID` if
   * a local target does not exist.
   */
  targetOf(schema: JsonSchema): JsonSchema | boolean | undefined {
    const [uri = '', fragment = ''] = `${schema.$ref}`.split('#')
    const resource = uri === '' ? (this.#locations.get(schema)?.resource ?? this.#root) : this.#resourceAt(uri)
    if (resource === undefined) return undefined
    const found = this.#find(resource, fragment) ?? this.#find(this.#root, fragment)
    return found ?? refuse('CORE_SCHEMA_INVALID', `${this.pathOf(schema)}: cannot resolve $ref "${schema.$ref}"`)
  }

  /** Finds the schema whose `$id` matches `uri`. Either one may be a relative URI. */
  #resourceAt(uri: string): JsonSchema | undefined {
    const ends = (long: string, short: string): boolean => long.endsWith(`/${short.replace(/^\.?\//, '')}`)
    return this.#resources.get(uri) ?? [...this.#resources].find(([id]) => ends(id, uri) || ends(uri, id))?.[1]
  }

  #find(resource: JsonSchema, fragment: string): JsonSchema | boolean | undefined {
    if (fragment !== '' && !fragment.startsWith('/')) {
      const isHere = (schema: JsonSchema): boolean => this.#locations.get(schema)?.resource === resource
      return this.#anchors.find(({ name, schema }) => name === fragment && isHere(schema))?.schema
    }
    let at: unknown = resource
    for (const token of fragment.split('/').slice(1)) {
      const name = token.replaceAll('~1', '/').replaceAll('~0', '~')
      at = memberOf(at, name) ?? memberOf(at, percentDecoded(name))
    }
    return at as JsonSchema | boolean | undefined
  }
}

const memberOf = (value: unknown, name: string): unknown =>
  typeof value === 'object' && value !== null && Object.hasOwn(value, name) ? (value as JsonSchema)[name] : undefined

function percentDecoded(name: string): string {
  try {
    return decodeURIComponent(name)
  } catch {
    // A percent sign that does not start a valid escape is taken literally.
    return name
  }
}
