/** Validates values against a JSON Schema, in bounded time. Import it only on demand. */
import { type JsonValue, normalizeJson } from '@joinery/core'
import { isArray, isObject, spend } from '@joinery/core/internal'
import { Ajv } from 'ajv'
import { _, Ajv2020, type CodeKeywordDefinition, type ErrorObject, Name, type Options } from 'ajv/dist/2020.js'
import { RE2JS, RE2JSSyntaxException } from 're2js'
import { schemaLimits } from './limits.ts'

export interface Violation {
  /** A JSON Pointer. */
  readonly at: string
  readonly message: string
}

export type Validate = (value: JsonValue) => readonly Violation[]

/** Checks values against parts of one schema. */
export interface Validator {
  /** Whether the checks since `begin` have taken too many steps. Their results are then incomplete. */
  readonly isExhausted: boolean
  /** Renews the budget of steps. */
  begin(): void
  /** @param schemaOf gets a function that returns a reference to the subschema at a JSON Pointer. */
  compile(schemaOf: (refer: (pointer: string) => object) => object): Validate
}

const ROOT = 'constraints'
/** A keyword that is added to every subschema, to count the steps. */
const STEP = 'x-step'
/** The keywords whose values are data, and those that map names to subschemas. */
const DATA = ['const', 'enum', 'default', 'examples', 'dependentRequired']
const NAMED = ['properties', 'patternProperties', '$defs', 'definitions', 'dependentSchemas', 'dependencies']
/** The number of characters or members that take as long as a step. */
const UNITS_PER_STEP = 64

const VIOLATIONS_MAX = 50_000
/** What compiling a subschema costs of a request's budget. */
const SUBSCHEMA_NODES = 10

class TooComplex extends Error {}

/** Throws if the schema is invalid, or has a pattern that RE2 does not support. */
export function validatorOf(schema: JsonValue): Validator {
  let left = 0
  const take = (units: number): true => {
    left -= 1 + units / UNITS_PER_STEP
    if (left < 0) throw new TooComplex()
    return true
  }
  const { $schema, $async, ...counted } = withSteps(schema) as Record<string, JsonValue>
  const options: Options = {
    allErrors: true,
    strict: false,
    validateFormats: false,
    validateSchema: false,
    meta: false,
    inlineRefs: false,
    ownProperties: true,
    code: { optimize: false, regExp: Object.assign((source: string) => patternOf(source, take), { code: 'RE2' }) },
  }
  const ajv = /draft-0\d/.test(`${$schema}`) ? new Ajv(options) : new Ajv2020(options)
  const step = (own: number, data: JsonValue, violations: number): void => {
    if (violations > VIOLATIONS_MAX) throw new TooComplex()
    // Each failing reference copies the violations so far.
    take(own + sizeOf(data) + violations / 16)
  }
  ajv.addKeyword({
    keyword: STEP,
    before: '$ref',
    code: ({ gen, schema: own, data }) =>
      void gen.code(_`${gen.scopeValue('func', { ref: step })}(${own}, ${data}, errors)`),
  })
  if (ajv instanceof Ajv2020) chargeUnevaluated(ajv)
  // The built-in check compares all pairs of objects.
  ajv.removeKeyword('uniqueItems').addKeyword({
    keyword: 'uniqueItems',
    type: 'array',
    error: { message: 'must not have duplicate items' },
    errors: false,
    validate(isUnique: boolean, items: JsonValue[]) {
      const texts = isUnique ? items.map((item) => JSON.stringify(normalizeJson(item, 1))) : []
      return take(texts.reduce((sum, { length }) => sum + length, 0)) && new Set(texts).size === texts.length
    },
  })
  // Compiling the whole schema finds its mistakes.
  ajv.addSchema(counted, ROOT).getSchema(ROOT)
  const refer = (pointer: string) => ({ $ref: `${ROOT}#${pointer.split('/').map(encodeURIComponent).join('/')}` })
  return {
    get isExhausted() {
      return left < 0
    },
    begin() {
      left = schemaLimits.stepsMax
    },
    compile(schemaOf) {
      const validate = ajv.compile({ ...schemaOf(refer), [STEP]: 0 })
      return (value) => {
        try {
          return validate(value) ? [] : (validate.errors ?? []).map(violationOf)
        } catch (error) {
          // A reference to itself overflows the stack.
          if (!(error instanceof TooComplex || error instanceof RangeError)) throw error
          left = -1
          return []
        }
      }
    },
  }
}

/** Compiling `unevaluatedProperties` takes time quadratic in the number of known properties. */
function chargeUnevaluated(ajv: Ajv2020): void {
  const definition = ajv.getKeyword('unevaluatedProperties') as CodeKeywordDefinition
  ajv.removeKeyword('unevaluatedProperties').addKeyword({
    ...definition,
    code(context, ...rest) {
      const { props } = context.it
      if (typeof props === 'object' && !(props instanceof Name)) spend(Object.keys(props).length ** 2 / 2)
      definition.code(context, ...rest)
    },
  })
}

function violationOf({ instancePath: at, keyword, message = 'is invalid', params }: ErrorObject): Violation {
  const allowed = keyword === 'enum' ? `: ${JSON.stringify(params.allowedValues.slice(0, 20)).slice(0, 200)}` : ''
  return { at, message: message + allowed }
}

function patternOf(source: string, take: (units: number) => true): { test(text: string): boolean } {
  const refuse = (reason: string, cause?: unknown): never => {
    throw new Error(`the pattern ${JSON.stringify(source.slice(0, 80))} ${reason}`, { cause })
  }
  if (source.length > schemaLimits.patternUnitsMax) refuse('is too long')
  let pattern: RE2JS
  try {
    pattern = RE2JS.compile(RE2JS.translateRegExp(source))
  } catch (cause) {
    if (!(cause instanceof RE2JSSyntaxException)) throw cause
    if (/repeat count|too large/.test(cause.message))
      refuse('repeats too much: nested counts may multiply to at most 1000', cause)
    if (/\(\?<?[=!]|\\[1-9k]/.test(source))
      refuse('is not valid in RE2, which has no lookarounds or backreferences', cause)
    return refuse(`is not valid: ${cause.getDescription()}`, cause)
  }
  const size = pattern.programSize()
  if (size > schemaLimits.patternProgramMax) refuse('repeats too much')
  spend(size / 2)
  const test = (text: string): boolean => take(text.length * size * 8) && pattern.matcher(text).find()
  // Ajv tells patterns apart by their string form.
  return Object.assign({ test }, { toString: () => source })
}

function withSteps(schema: JsonValue): JsonValue {
  if (isArray(schema)) return schema.map(withSteps)
  if (!isObject(schema)) return schema
  spend(SUBSCHEMA_NODES)
  const keywords = Object.entries(schema).map(([keyword, value]) => {
    if (DATA.includes(keyword)) return [keyword, value]
    if (!NAMED.includes(keyword) || !isObject(value)) return [keyword, withSteps(value)]
    return [keyword, Object.fromEntries(Object.entries(value).map(([name, each]) => [name, withSteps(each)]))]
  })
  const own = Object.values(schema).reduce<number>((sum, value) => sum + sizeOf(value), 0)
  return { ...Object.fromEntries(keywords), [STEP]: own }
}

function sizeOf(value: JsonValue): number {
  if (typeof value === 'string') return value.length
  return typeof value === 'object' && value !== null ? Object.keys(value).length * 8 : 0
}
