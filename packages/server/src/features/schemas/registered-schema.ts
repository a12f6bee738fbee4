/** A schema in the form in which requests use it. */
import { CoreError, type Doc, type JsonValue } from '@joinery/core'
import {
  type Budget,
  hasMigration,
  incarnationSuffix,
  isObject,
  migrationReplica,
  withBudget,
} from '@joinery/core/internal'
import type { FieldTypes, SchemaDescription } from '@joinery/core/json-schema'
import type { ListQuery } from '@joinery/sync'
import { richTextOf } from '../../content/rich-text/stored.ts'
import type { EditCheck, EditedFields } from '../../documents/declared.ts'
import { ServerError } from '../../errors.ts'
import type { Validate, Violation } from './constraints.ts'
import { DeclaredTypes } from './declared.ts'
import { plainRecord, type Rendering } from './plain-value.ts'

const FOR_CONSTRAINTS: Rendering = { richText: (stored) => `${richTextOf(stored)}`.trim(), hasIds: false }
/** The keywords of a root schema that say nothing about fields which they do not name. */
const BY_FIELD = /^(?:type|properties|required|title|description|definitions|\$(?:schema|id|defs))$/

export class RegisteredSchema {
  readonly description: SchemaDescription
  readonly declared: DeclaredTypes
  /** Shows that a new document needs none of the migrations. */
  readonly incarnationSuffix: string
  /** The initial values of the root fields that lists can show. */
  readonly listDefaults: ListQuery['fields']
  readonly #validate: Validate | undefined
  /** The root fields that the constraints depend on. */
  readonly #constrained: FieldTypes

  /** Throws `BODY_INVALID` if the constraints are invalid, or `LIMIT_EXCEEDED` if they are too costly to compile. */
  static async of(description: SchemaDescription, budget?: Budget): Promise<RegisteredSchema> {
    if (description.constraints === undefined) return new RegisteredSchema(description, undefined)
    const { validatorOf } = await import('./constraints.ts')
    try {
      return new RegisteredSchema(
        description,
        withBudget(budget, () => validatorOf(description.constraints as JsonValue)),
      )
    } catch (cause) {
      if (cause instanceof CoreError) throw new ServerError('LIMIT_EXCEEDED', cause.message, { cause })
      if (cause instanceof RangeError) {
        const message = `the constraints of "${description.prefix}" have too many alternatives or chained references`
        throw new ServerError('LIMIT_EXCEEDED', message, { cause })
      }
      const message = `the constraints of "${description.prefix}" are invalid: ${(cause as Error).message}`
      throw new ServerError('BODY_INVALID', message, { cause })
    }
  }

  private constructor(description: SchemaDescription, validate: Validate | undefined) {
    const { migrations = [] } = description
    this.description = description
    this.declared = new DeclaredTypes(description)
    this.incarnationSuffix = migrations.map((name) => incarnationSuffix(migrationReplica(name))).join('')
    const initial = Object.entries(plainRecord(undefined, description.types, FOR_CONSTRAINTS))
    const listed = initial.filter(([, value]) => typeof value !== 'object')
    this.listDefaults = Object.assign(Object.create(null), Object.fromEntries(listed))
    this.#validate = validate
    this.#constrained = constrainedTypes(description)
  }

  /** Returns the last migration if the document lacks it. */
  missingMigration(doc: Doc): string | undefined {
    const last = this.description.migrations?.at(-1)
    return last === undefined || hasMigration(doc, migrationReplica(last)) ? undefined : last
  }

  /** Call it before an edit. The check refuses violations that the document did not have. */
  checkEdit(doc: Doc, edited: EditedFields, door: 'http' | 'session'): EditCheck | undefined {
    const [validate, { enforce, migrations = [] }] = [this.#validate, this.description]
    if (validate === undefined || (!enforce && door === 'session')) return undefined
    const fields = edited()
    if (fields !== 'all' && !fields.some((name) => Object.hasOwn(this.#constrained, name))) return undefined
    const violations = (): readonly Violation[] =>
      validate(plainRecord(doc.find([]), this.#constrained, FOR_CONSTRAINTS)).filter(
        ({ keyword }) => enforce || keyword === 'type',
      )
    // A request creates a document whole. A client may fill it in several edits.
    const isNew = door === 'http' && [...doc.version().entries()].length === 0
    const before = isNew ? [] : violations()
    const pending = migrations.map(migrationReplica).filter((each) => !hasMigration(doc, each))
    return () => {
      // Refusing a migration would keep the document from the requests that could correct it.
      if (pending.some((each) => hasMigration(doc, each))) return undefined
      const added = firstAdded(before, violations())
      return added && `${added.at === '' ? 'the document' : `the value at ${added.at}`} ${added.message}`
    }
  }
}

/** Violations are counted by their path without indices, because an edit can move the elements of a list. */
function firstAdded(before: readonly Violation[], after: readonly Violation[]): Violation | undefined {
  const kindOf = ({ at, message }: Violation): string => `${at.replaceAll(/\/\d+(?=\/|$)/g, '/*')} ${message}`
  const known = new Map<string, number>()
  for (const each of before) if (!each.isUndecided) known.set(kindOf(each), (known.get(kindOf(each)) ?? 0) + 1)
  return after.find((each) => {
    const left = known.get(kindOf(each)) ?? 0
    known.set(kindOf(each), left - 1)
    return left <= 0
  })
}

function constrainedTypes({ types, constraints = {} }: SchemaDescription): FieldTypes {
  const { properties, required, additionalProperties, ...others } = constraints as Record<string, JsonValue>
  if (additionalProperties !== undefined || !Object.keys(others).every((keyword) => BY_FIELD.test(keyword)))
    return types
  const named = [...Object.keys(isObject(properties) ? properties : {}), ...[required].flat()]
  return Object.fromEntries(Object.entries(types).filter(([name]) => named.includes(name)))
}
