/** A schema in the form in which requests use it. */
import { CoreError, type Doc, type JsonValue, openChange, readBundle } from '@joinery/core'
import {
  type Budget,
  hasMigration,
  incarnationSuffix,
  isClosed,
  isOutdated,
  type JsonObject,
  joinSuffixes,
  migrationReplica,
  withBudget,
} from '@joinery/core/internal'
import type { SchemaDescription } from '@joinery/core/json-schema'
import type { ListQuery } from '@joinery/sync'
import type { EditCheck } from '../../documents/declared.ts'
import { ServerError } from '../../errors.ts'
import { FOR_CONSTRAINTS } from './checked-value.ts'
import type { Validator, Violation } from './constraints.ts'
import { DeclaredTypes } from './declared.ts'
import { plainRecord } from './plain-value.ts'
import { Rules } from './rule.ts'
import { type Difference, Violations } from './violations.ts'

/** For the documents in memory that have been edited under constraints. */
const violationsByDoc = new WeakMap<Doc, Violations>()

export class RegisteredSchema {
  readonly description: SchemaDescription
  readonly declared: DeclaredTypes
  /** Shows that a new document needs none of the migrations. */
  readonly incarnationSuffix: string
  /** The initial values of the root fields that lists can show. */
  readonly listDefaults: ListQuery['fields']
  readonly #rules: Rules | undefined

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

  private constructor(description: SchemaDescription, validator: Validator | undefined) {
    const { migrations = [] } = description
    this.description = description
    this.declared = new DeclaredTypes(description)
    this.incarnationSuffix = joinSuffixes(migrations.map((name) => incarnationSuffix(migrationReplica(name))))
    const initial = Object.entries(plainRecord(undefined, description.types, FOR_CONSTRAINTS))
    const listed = initial.filter(([, value]) => typeof value !== 'object')
    this.listDefaults = Object.assign(Object.create(null), Object.fromEntries(listed))
    this.#rules = validator && new Rules(description.constraints as JsonObject, validator)
  }

  /** Returns the last migration if the document lacks it. */
  missingMigration(doc: Doc): string | undefined {
    const last = this.description.migrations?.at(-1)
    return last === undefined || hasMigration(doc, migrationReplica(last)) ? undefined : last
  }

  /** Call it before an edit. The check refuses new violations, and requests that a later schema would not see. */
  checkEdit(doc: Doc, door: 'http' | 'session'): EditCheck | undefined {
    const level = this.description.migrations?.length ?? 0
    const check = this.#checkConstraints(doc, door)
    if (door === 'session' || !isClosed(doc, level, Object.keys(this.description.types))) return check
    const before = doc.version()
    return () => {
      const changes = doc.changesSince(before)
      if (changes && !readBundle(changes).some((bytes) => isOutdated(doc, openChange(bytes), level))) return check?.()
      const message = 'a newer release has migrated these fields of the document: register its schema'
      throw new ServerError('PRECONDITION_FAILED', message)
    }
  }

  #checkConstraints(doc: Doc, door: 'http' | 'session'): EditCheck | undefined {
    const violations = this.#violationsOf(doc)
    if (violations === undefined) return undefined
    // A request creates a document whole. A client may fill it in several edits.
    if (door === 'session' || doc.version().size > 0) violations.update()
    const pending = (this.description.migrations ?? []).map(migrationReplica).filter((each) => !hasMigration(doc, each))
    const added = new AddedViolations()
    return () => {
      // Refusing a migration would keep the document from the requests that could correct it.
      return pending.some((each) => hasMigration(doc, each)) ? undefined : added.after(violations.update())
    }
  }

  #violationsOf(doc: Doc): Violations | undefined {
    const [rules, known] = [this.#rules, violationsByDoc.get(doc)]
    if (known?.rules === rules) return known
    known?.close()
    violationsByDoc.delete(doc)
    return rules && violationsByDoc.getOrInsert(doc, new Violations(doc, this.description.types, rules))
  }
}

/** Counts violations by their path without indices, because an edit can move the elements of a list. */
class AddedViolations {
  readonly #counts = new Map<string, { count: number; example?: Violation }>()
  #isUndecided = false

  /** Returns the reason for refusing the edits so far, if there is one. */
  after(difference: Difference | undefined): string | undefined {
    this.#isUndecided ||= difference === undefined
    if (this.#isUndecided) return 'the edit is too large to check against the constraints: make it in smaller parts'
    for (const each of difference?.before ?? []) this.#kindOf(each).count -= 1
    for (const each of difference?.after ?? []) {
      const kind = this.#kindOf(each)
      kind.count += 1
      if (kind.count === 1) kind.example = each
    }
    const added = this.#counts.values().find(({ count }) => count > 0)?.example
    return added && `${added.at === '' ? 'the document' : `the value at ${added.at}`} ${added.message}`
  }

  #kindOf({ at, message }: Violation): { count: number; example?: Violation } {
    return this.#counts.getOrInsert(`${at.replaceAll(/\/\d+(?=\/|$)/g, '/*')} ${message}`, { count: 0 })
  }
}
