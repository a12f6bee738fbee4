/** Divides a JSON Schema by the values that it constrains, so that one value can be checked without the others. */
import type { JsonValue } from '@joinery/core'
import { isArray, isObject, type JsonObject } from '@joinery/core/internal'
import type { Validate, Validator } from './constraints.ts'

/** The keywords that relate the members or elements of a value, or change what a subschema means. */
const RELATING =
  /^(?:\$ref|(?:all|any|one)Of|not|if|const|enum|patternProperties|dependen(?:cies|tSchemas)|unevaluated\w+|prefixItems|contains|uniqueItems)$/
/** The keywords that depend only on the names of an object's members. */
const OF_NAMES = ['required', 'minProperties', 'maxProperties', 'dependentRequired', 'propertyNames']
const OF_SHAPE = ['type', 'nullable', 'minItems', 'maxItems', ...OF_NAMES]
const OF_TEXT = ['minLength', 'maxLength', 'pattern']
/** The keywords that check nothing. */
const NOTES = /^(?:title|description|default|examples|definitions|\$(?:schema|id|defs|comment))$/

/** The subschema that applies to a value. */
export class Rule {
  /** Whether checking the value's shape and each member or element amounts to checking the whole value. */
  readonly isDivisible: boolean
  /** Whether the shape includes the names of the members. */
  readonly readsNames: boolean
  /** Whether the content of a string matters. */
  readonly readsText: boolean
  readonly #rules: Rules
  readonly #pointer: string
  readonly #keywords: JsonObject
  #whole: Validate | undefined
  #shape: Validate | undefined

  constructor(rules: Rules, pointer: string, schema: JsonValue) {
    const keywords: JsonObject = isObject(schema) ? schema : { not: {} }
    const has = (name: string): boolean => Object.hasOwn(keywords, name)
    this.isDivisible =
      rules.isStatic && !isArray(keywords.items) && !Object.keys(keywords).some((name) => RELATING.test(name))
    this.readsNames = OF_NAMES.some(has) || keywords.additionalProperties === false
    this.readsText = !this.isDivisible || OF_TEXT.some(has)
    this.#rules = rules
    this.#pointer = pointer
    this.#keywords = keywords
  }

  check(value: JsonValue): ReturnType<Validate> {
    this.#whole ??= this.#rules.validator.compile((refer) => refer(this.#pointer))
    return this.#whole(value)
  }

  /** Checks an object or array without looking at its members or elements. */
  checkShape(value: JsonValue): ReturnType<Validate> {
    this.#shape ??= this.#rules.validator.compile((refer) => {
      const { properties = {}, additionalProperties, propertyNames } = this.#keywords
      const names = Object.keys(properties as JsonObject).map((name) => [name, true])
      return {
        ...Object.fromEntries(Object.entries(this.#keywords).filter(([name]) => OF_SHAPE.includes(name))),
        ...(propertyNames !== undefined && { propertyNames: refer(`${this.#pointer}/propertyNames`) }),
        ...(additionalProperties === false && { additionalProperties, properties: Object.fromEntries(names) }),
      }
    })
    return this.#shape(value)
  }

  /** Returns the rule of a member or element, unless it may have any value. */
  below(step: string | number): Rule | undefined {
    const { properties, additionalProperties, items } = this.#keywords
    if (typeof step === 'number') return this.#rules.at(`${this.#pointer}/items`, items)
    if (isObject(properties) && Object.hasOwn(properties, step))
      return this.#rules.at(`${this.#pointer}/properties/${escaped(step)}`, properties[step])
    if (additionalProperties === false) return undefined
    return this.#rules.at(`${this.#pointer}/additionalProperties`, additionalProperties)
  }
}

/** The rules of one schema. */
export class Rules {
  readonly validator: Validator
  /** False if a subschema can mean something else when it is used alone. */
  readonly isStatic: boolean
  readonly root: Rule | undefined
  readonly #schema: JsonValue
  readonly #byPointer = new Map<string, Rule | undefined>()

  constructor(schema: JsonObject, validator: Validator) {
    const { $id: _, ...below } = schema
    this.validator = validator
    this.isStatic = !/"\$(?:id|dynamic\w+|recursive\w+)":/.test(JSON.stringify(below))
    this.#schema = schema
    this.root = this.at('', schema)
  }

  at(pointer: string, schema: JsonValue | undefined): Rule | undefined {
    if (schema === undefined || schema === true) return undefined
    return this.#byPointer.getOrInsertComputed(pointer, () => {
      const [target, referred] = this.#referredBy(schema) ?? []
      // A reference to another reference is left to the validator, which also ends cycles.
      if (target === undefined || this.#referredBy(referred)) return new Rule(this, pointer, schema)
      return this.at(target, referred)
    })
  }

  /** Follows a schema that is only a reference to a plain path. */
  #referredBy(schema: JsonValue | undefined): [pointer: string, schema: JsonValue] | undefined {
    if (!this.isStatic || !isObject(schema) || !/^#(?:\/[\w$.-]+)*$/.test(`${schema.$ref}`)) return undefined
    if (!Object.keys(schema).every((name) => name === '$ref' || NOTES.test(name))) return undefined
    const pointer = `${schema.$ref}`.slice(1)
    const [, ...steps] = pointer.split('/')
    const found = steps.reduce<JsonValue | undefined>((at, step) => (isObject(at) ? at[step] : undefined), this.#schema)
    return found === undefined ? undefined : [pointer, found]
  }
}

/** Returns a step as part of a JSON Pointer. */
export const escaped = (step: string | number): string => `${step}`.replaceAll('~', '~0').replaceAll('/', '~1')
