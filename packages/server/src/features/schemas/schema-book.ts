/** The schemas of all tenants, kept in the store and shared by all its servers. */
import type { JsonValue } from '@joinery/core'
import { migratingOf, type NextMigration } from '@joinery/core/internal'
import type { SchemaDescription } from '@joinery/core/json-schema'
import type { DocumentKey } from '@joinery/sync'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import { settingKinds } from '../../values/setting-kinds.ts'
import { SharedValues, type SharedValuesOptions } from '../../values/shared-values.ts'
import { readDescriptions, requireFew } from './description.ts'
import { withoutFormerMembers } from './migrations/former-members.ts'
import { RegisteredSchema } from './registered-schema.ts'

/** The name of the schemas that apply to all tenants. No tenant has an empty name. */
const ALL = ''
const FORMAT = 1

interface Compiled {
  readonly text: string
  readonly schemas: readonly RegisteredSchema[]
}

export class SchemaBook {
  readonly #values: SharedValues
  readonly #mutex = new KeyedMutex()
  /** The code of the migrations that this process has loaded, by the prefix and the names of the migrations. */
  readonly #code = new Map<string, NextMigration | undefined>()
  #compiled: ReadonlyMap<string, Compiled> = new Map()

  /** @param common replaces the schemas that apply to all tenants, if it is given. */
  static async open(
    options: Pick<SharedValuesOptions, 'store' | 'random'>,
    common: readonly SchemaDescription[] | undefined,
  ): Promise<SchemaBook> {
    const book = new SchemaBook(options)
    for (const each of common ?? []) book.#code.set(migrationsKey(each), migratingOf(each))
    await book.refresh()
    if (common === undefined || textOf(common) === book.#compiled.get(ALL)?.text) return book
    const ready = await Promise.all(
      readDescriptions(common as unknown as JsonValue).map((each) => RegisteredSchema.of(each)),
    )
    await book.change(ALL, () => common, ready)
    return book
  }

  private constructor(options: Pick<SharedValuesOptions, 'store' | 'random'>) {
    this.#values = new SharedValues({ ...options, kind: settingKinds.schemas })
  }

  async refresh(): Promise<void> {
    await this.#values.refresh()
    await this.#compile()
  }

  /** A tenant's own schema replaces the common one with the same prefix. */
  all(tenant: string): RegisteredSchema[] {
    const schemas = [ALL, tenant].flatMap((name) => this.#compiled.get(name)?.schemas ?? [])
    return [...new Map(schemas.map((each) => [each.description.prefix, each])).values()]
  }

  /** Returns the schema with the longest prefix of the document's id. */
  of({ tenant, id }: DocumentKey): RegisteredSchema | undefined {
    if (this.#compiled.size === 0) return undefined
    let found: RegisteredSchema | undefined
    for (const name of [ALL, tenant]) {
      for (const each of this.#compiled.get(name)?.schemas ?? []) {
        const { prefix } = each.description
        if (id.startsWith(prefix) && prefix.length >= (found?.description.prefix.length ?? 0)) found = each
      }
    }
    return found
  }

  /** Returns undefined unless this process has the code of this schema's migrations. */
  migrating({ description }: RegisteredSchema): NextMigration | undefined {
    return this.#code.get(migrationsKey(description))
  }

  /** @param ready new schemas that are compiled already. */
  async change(
    tenant: string,
    make: (before: SchemaDescription[]) => readonly SchemaDescription[],
    ready: readonly RegisteredSchema[] = [],
  ): Promise<void> {
    await this.#values.change(tenant, (before) => textOf(make(before === undefined ? [] : parse(before))))
    await this.#compile(ready)
  }

  #compile(ready: readonly RegisteredSchema[] = []): Promise<void> {
    return this.#mutex.run(ALL, async () => {
      const compiled = new Map<string, Compiled>()
      for (const [name, text] of this.#values.all) {
        const known = this.#compiled.get(name)
        const schemas =
          known?.text === text ? known.schemas : await compileAll(parse(text), [...(known?.schemas ?? []), ...ready])
        compiled.set(name, { text, schemas })
      }
      this.#compiled = compiled
    })
  }
}

/** Compiles only the schemas that are not among `ready`, so that a push costs no more than what it sends. */
function compileAll(
  descriptions: readonly SchemaDescription[],
  ready: readonly RegisteredSchema[],
): Promise<RegisteredSchema[]> {
  const byText = new Map(ready.map((each) => [JSON.stringify(each.description), each]))
  return Promise.all(descriptions.map((each) => byText.get(JSON.stringify(each)) ?? RegisteredSchema.of(each)))
}

const migrationsKey = ({ prefix, migrations }: SchemaDescription): string => JSON.stringify([prefix, migrations])

function textOf(schemas: readonly SchemaDescription[]): string | undefined {
  requireFew(schemas)
  return schemas.length === 0 ? undefined : JSON.stringify({ format: FORMAT, schemas })
}

function parse(text: string): SchemaDescription[] {
  const { format, schemas } = JSON.parse(text) as { format: number; schemas: SchemaDescription[] }
  if (format !== FORMAT) throw new Error(`the store has schemas of format ${format}: upgrade Joinery`)
  return schemas.map(withoutFormerMembers)
}
