/** Changes the schemas of a tenant. */
import type { JsonValue } from '@joinery/core'
import type { ServiceParts } from '../../api/assemble.ts'
import { requestBudget } from '../../api/request-budget.ts'
import { ServerError } from '../../errors.ts'
import { requireNone } from '../../permissions/require.ts'
import type { Caller } from '../../types.ts'
import { readDescriptions } from './description.ts'
import { reportOn } from './hidden-values.ts'
import { RegisteredSchema } from './registered-schema.ts'
import type { SchemaBook } from './schema-book.ts'
import type { SchemaReport } from './types.ts'

export class SchemaEditor {
  readonly #parts: ServiceParts
  readonly #book: SchemaBook

  constructor(parts: ServiceParts, book: SchemaBook) {
    this.#parts = parts
    this.#book = book
  }

  async push(caller: Caller, given: JsonValue, isDryRun: boolean): Promise<SchemaReport[]> {
    const { tenant } = caller
    this.#requireAdministrator(caller)
    const descriptions = [...new Map(readDescriptions(given).map((each) => [each.prefix, each])).values()]
    const prefixes = [...descriptions, ...this.#book.all(tenant).map((each) => each.description)].map(
      (each) => each.prefix,
    )
    const reports: SchemaReport[] = []
    const compiled: RegisteredSchema[] = []
    const budget = requestBudget(this.#parts.limits)
    for (const description of descriptions) {
      const { prefix } = description
      await this.#askPolicy(caller, prefix)
      const schema = await RegisteredSchema.of(description, budget)
      compiled.push(schema)
      const formerOf = (id: string) => this.#book.of({ tenant, id })
      const isOverridden = (id: string) =>
        prefixes.some((other) => other.length > prefix.length && id.startsWith(other))
      reports.push(await reportOn(this.#parts, { tenant, schema, formerOf, isOverridden }))
    }
    if (isDryRun) return reports
    requireNothingHidden(reports)
    await this.#book.change(
      tenant,
      (before) => [
        ...before.filter(({ prefix }) => !descriptions.some((each) => each.prefix === prefix)),
        ...descriptions,
      ],
      compiled,
    )
    return reports
  }

  async remove(caller: Caller, prefix: string): Promise<void> {
    this.#requireAdministrator(caller)
    await this.#askPolicy(caller, prefix)
    await this.#book.change(caller.tenant, (before) => {
      if (before.some((each) => each.prefix === prefix)) return before.filter((each) => each.prefix !== prefix)
      throw new ServerError('NOT_FOUND', `the tenant has no schema of its own for "${prefix}"`)
    })
  }

  #requireAdministrator(caller: Caller): void {
    const isAllowed = this.#parts.permissions.administers(caller)
    requireNone(isAllowed ? undefined : 'changing schemas requires the tenant-wide owner role')
  }

  /** As with access rules, the policy sees a write to a document whose id is a pattern. */
  async #askPolicy(principal: Caller, prefix: string): Promise<void> {
    const change = { by: 'operations', type: 'doc', operations: [{ type: 'schema', prefix }] } as const
    const document = `${prefix}*`
    await this.#parts.gate.require({ action: 'write', principal, document, door: 'http', change, fields: 'all' })
  }
}

function requireNothingHidden(reports: readonly SchemaReport[]): void {
  const [first] = reports.flatMap(({ hidden }) => hidden)
  if (first === undefined) return
  const value = `the ${first.storedAs} at "${first.path}" in "${first.example}"`
  throw new ServerError('TYPE_MISMATCH', `the schema would hide ${value}: keep that field, or add a migration`)
}
