/** Completes the requests to a document with the types of its schema, and refuses those that contradict it. */
import { type Container, isSameJson, type JsonValue, OrMap } from '@joinery/core'
import { isArray, isObject, type JsonObject, placeOf } from '@joinery/core/internal'
import type { FieldType, FieldTypes, SchemaDescription } from '@joinery/core/json-schema'
import { refuse } from '../../content/records/context.ts'
import { tokensOf } from '../../content/records/pointers.ts'
import { ID } from '../../content/records/record-ids.ts'
import { pointersOf } from '../../content/records/typed-values.ts'
import { takes, valuesOf } from '../../content/records/types.ts'
import { isContent } from '../../content/rich-text/content.ts'
import type { Declared } from '../../documents/declared.ts'
import type { Operation } from '../../types.ts'
import { elementsOf, fieldIn, initialValueOf, isRecord, nameOf } from './field-types.ts'

type Path = readonly JsonValue[]

/** The types that have parts, which the schema does not describe. */
const OPEN = ['json', 'ormap', 'rga', 'record']

export class DeclaredTypes implements Declared {
  readonly #root: FieldTypes
  readonly #names: JsonObject

  constructor({ types, editor }: SchemaDescription) {
    this.#root = types
    this.#names = editor === undefined ? {} : { names: editor }
  }

  typeOf(container: Container): JsonValue | undefined {
    const { parent, step } = placeOf(container)
    if (parent === undefined) return this.#root as JsonValue
    const outer = this.typeOf(parent) as FieldType | undefined
    if (outer === 'json') return container instanceof OrMap ? outer : undefined
    return (isRecord(outer) ? fieldIn(outer, `${step}`) : outer && elementsOf(outer)) as JsonValue | undefined
  }

  isInitial(given: JsonValue | undefined, value: JsonValue): boolean {
    const type = given as FieldType | undefined
    if (type === undefined) return false
    if (!isRecord(type)) return isSameJson(initialValueOf(type), type === 'richtext' ? markdownIn(value) : value)
    const isInitial = ([name, inner]: [string, JsonValue]) => this.isInitial(fieldIn(type, name) as JsonValue, inner)
    return isObject(value) && Object.entries(value).every(isInitial)
  }

  fields(value: JsonValue): JsonValue {
    if (!isObject(value)) return value
    const fields = Object.entries(value).map(([name, field]) => {
      const type = this.#typesAlong([name])[0] as FieldType
      if (!isObject(field) || field.value === undefined) return [name, field]
      requireType(type, field.type, [name])
      return [name, { type: nameOf(type), value: this.#stored(field.value, type, [name]) }]
    })
    return Object.fromEntries(fields)
  }

  operation(op: Operation): Operation {
    const { path, of: given } = op
    if (!isArray(path)) return op
    const types = this.#typesAlong(path)
    const named = isArray(given) ? given : [...path.slice(1).map(() => undefined), given]
    for (const [i, type] of types.entries()) requireType(type, named[i], path.slice(0, i + 1))
    if (types.length < path.length) return { ...op, of: given ?? untypedTarget(op) }
    return { ...op, of: types.map(nameOf), ...this.#members(op, types.at(-1) as FieldType, path) }
  }

  /** Returns the type at each step of a path, up to the first value whose parts have none. */
  #typesAlong(path: Path): FieldType[] {
    const types: FieldType[] = []
    for (const [i, step] of path.entries()) {
      const outer = types.at(-1) ?? this.#root
      const type = isRecord(outer) ? fieldIn(outer, `${step}`) : elementsOf(outer)
      if (type !== undefined) types.push(type)
      else if (OPEN.includes(outer as string)) break
      else if (isRecord(outer)) refuseField(outer, path.slice(0, i + 1))
      else refuse('OP_INVALID', `the value at ${JSON.stringify(path.slice(0, i))} has no parts: write it whole`)
    }
    return types
  }

  /** Converts the members of an operation that have values. */
  #members({ type: kind, value, values, key, patch }: Operation, type: FieldType, path: Path): JsonObject {
    const inner = elementsOf(type)
    if (value !== undefined && (kind === 'assign' || kind === 'merge'))
      return { value: this.#stored(value, type, path) }
    if (type === 'richtext' && kind === 'set') return this.#names
    if (isArray(patch)) return { patch: patch.map((step) => this.#step(step, path)) }
    if (value !== undefined && key !== undefined) return { value: this.#storedAt(value, [...path, key]) }
    if (values === undefined) return {}
    if (kind !== 'create') return { values: this.#stored(values, type, path) }
    if (!isRecord(inner)) refuse('OP_INVALID', `the elements of ${JSON.stringify(path)} are not records`)
    return { values: this.#stored(values, inner, path) }
  }

  #step(step: JsonValue, path: Path): JsonValue {
    if (!isObject(step) || step.op === 'test') return step
    for (const pointer of pointersOf(step)) this.#requireFields([...path, ...tokensOf(pointer)])
    if (step.value === undefined) return step
    return { ...step, value: this.#storedAt(step.value, [...path, ...tokensOf(step.path)]) }
  }

  /** Refuses a path through a field that its record lacks. It may lead into any plain value, such as that of a set. */
  #requireFields(path: Path): void {
    let type: FieldType | undefined = this.#root
    let outer: FieldType = type
    for (const [i, step] of path.entries()) {
      if (type === undefined) return
      const around: FieldType = type
      const isNode = nameOf(outer) === 'tree'
      if (!isRecord(around)) type = elementsOf(around)
      else if (isNode && step === 'id') return
      else if (isNode && step === 'children') type = outer
      else type = fieldIn(around, `${step}`) ?? refuseField(around, path.slice(0, i + 1))
      outer = around
    }
  }

  #storedAt(value: JsonValue, path: Path): JsonValue {
    const type = this.#typesAlong(path)[path.length - 1]
    return type === undefined ? value : this.#stored(value, type, path)
  }

  /** Checks a plain value, and converts it to the form that requests without a schema have. Null clears a value. */
  #stored(value: JsonValue, type: FieldType, path: Path): JsonValue {
    if (value === null) return value
    if (type === 'richtext') {
      const content = typeof value === 'string' ? { markdown: value } : value
      if (!isObject(content)) refuseValue('a string of Markdown', path)
      return isContent(content) ? { ...this.#names, ...content } : content
    }
    if (!takes(nameOf(type), value)) refuseValue(valuesOf(nameOf(type)), path)
    if (isRecord(type)) return this.#record(value as JsonObject, type, path)
    const inner = elementsOf(type)
    if (inner === undefined) return value
    if (nameOf(type) === 'tree') return this.#nodes(value, inner as FieldTypes, path)
    if (isArray(value)) return value.map((each, i) => this.#stored(each, inner, [...path, i]))
    const members = Object.entries(value as JsonObject)
    return Object.fromEntries(members.map(([key, each]) => [key, this.#stored(each, inner, [...path, key])]))
  }

  #record(values: JsonObject, types: FieldTypes, path: Path): JsonObject {
    const fields = Object.entries(values).map(([name, value]) => {
      const type = fieldIn(types, name)
      if (type === undefined && name !== ID) refuseField(types, [...path, name])
      return [name, type === undefined ? value : this.#stored(value, type, [...path, name])]
    })
    return Object.fromEntries(fields)
  }

  #nodes(nodes: JsonValue, types: FieldTypes, path: Path): JsonValue {
    if (!isArray(nodes) || !nodes.every(isObject)) refuseValue('an array of objects', path)
    return nodes.map(({ id, children = [], ...fields }, i) => ({
      ...(id !== undefined && { id }),
      ...this.#record(fields, types, [...path, i]),
      children: this.#nodes(children, types, [...path, i, 'children']),
    }))
  }
}

const markdownIn = (content: JsonValue): JsonValue => (isObject(content) ? (content.markdown ?? content) : content)

/** Inside plain JSON, the operation tells the type of its target. */
function untypedTarget({ type, key, text }: Operation): string {
  if (type === 'assign') refuse('OP_INVALID', 'inside a JSON value, use "merge" or "patch" instead of "assign"')
  if (key !== undefined || type === 'merge' || type === 'patch') return 'ormap'
  return text === undefined ? 'rga' : 'text'
}

function requireType(type: FieldType, named: JsonValue | undefined, path: Path): void {
  const name = nameOf(type)
  if (named === undefined || named === name || (named === 'ormap' && name === 'record')) return
  refuse('OP_INVALID', `the schema has the type "${name}" at ${JSON.stringify(path)}, not ${JSON.stringify(named)}`)
}

function refuseField(record: FieldTypes, path: Path): never {
  const known = Object.keys(record).join(', ')
  refuse('VALUE_INVALID', `the schema has no field at ${JSON.stringify(path)}: expected one of ${known}`)
}

function refuseValue(expected: string, path: Path): never {
  refuse('VALUE_INVALID', `expected ${expected} at ${JSON.stringify(path)}`)
}
