/** Reads and writes documents as plain JSON. */
import { type Doc, isSameJson, type JsonValue, type Struct } from '@joinery/core'
import { isObject, type JsonObject } from '@joinery/core/internal'
import type { ServiceParts } from '../../api/assemble.ts'
import { loadConverters } from '../../content/rich-text/load.ts'
import { ServerError } from '../../errors.ts'
import type { Caller, DocumentState, DocumentValue, Operation, PutAnswer } from '../../types.ts'
import { MigrationOnRead } from './migration-on-read.ts'
import { plainRecord } from './plain-value.ts'
import type { RegisteredSchema } from './registered-schema.ts'
import type { SchemaBook } from './schema-book.ts'
import type { PlainPutRequest } from './types.ts'

export class PlainDocuments {
  readonly #parts: ServiceParts
  readonly #book: SchemaBook

  constructor(parts: ServiceParts, book: SchemaBook) {
    this.#parts = parts
    this.#book = book
  }

  async get(caller: Caller, id: string, version?: number): Promise<DocumentValue> {
    const schema = this.#schemaOf(caller, id)
    const { readRichText } = await loadConverters()
    const rendering = { richText: (stored: Struct) => readRichText(stored, 'markdown'), hasIds: true }
    const migration = version === undefined ? this.#migrationOf(caller, id) : undefined
    const render = async (doc: Doc, state: DocumentState): Promise<JsonValue> => {
      if (state.type === 'doc' && migration?.prepare(doc)) return null
      requireFitting(
        doc,
        state,
        schema,
        version === undefined ? 'run joinery schema migrate' : 'read the current version',
      )
      return plainRecord(doc.find([]), schema.description.types, rendering)
    }
    for (;;) {
      const read = await this.#parts.reader.get(caller, id, { version, render })
      if (!(await migration?.store())) return read
    }
  }

  migrate(caller: Caller, id: string): Promise<void> | undefined {
    const migration = this.#migrationOf(caller, id)
    if (!migration) return undefined
    const render = async (doc: Doc, { type }: DocumentState) => type === 'doc' && migration.prepare(doc)
    const run = async (): Promise<void> => {
      do await this.#parts.reader.get(caller, id, { render })
      while (await migration.store())
    }
    return run().catch((error: unknown) => {
      if (!isAbsent(error)) throw error
    })
  }

  #migrationOf({ tenant }: Caller, id: string): MigrationOnRead | undefined {
    const schema = this.#book.of({ tenant, id })
    const next = schema?.description.migrations && this.#book.migrating(schema)
    return next && new MigrationOnRead(this.#parts, { tenant, id }, schema, next)
  }

  async put(caller: Caller, id: string, request: PlainPutRequest): Promise<PutAnswer> {
    const { value, version, storeId, incarnation, ...others } = request
    if (!isObject(value)) throw new ServerError('VALUE_INVALID', 'expected an object with the fields of the document')
    const { writer } = this.#parts
    const read = await this.get(caller, id, version).catch((error: unknown) => {
      if (version === undefined && isAbsent(error)) return
      throw error
    })
    if (read === undefined) {
      const given = Object.entries(value).filter(([, field]) => field !== null)
      const fields = Object.fromEntries(given.map(([name, field]) => [name, { value: field }]))
      const { created } = await writer.put(caller, id, { ...others, type: 'doc', value: fields })
      return { ...(await this.get(caller, id)), created }
    }
    const since = { version: read.version, storeId, incarnation: incarnation ?? read.incarnation }
    const ops = assignmentsOf(read.value as JsonObject, value)
    await writer.ops(caller, id, { ...others, type: 'doc', since, ops, withoutSnapshot: true })
    return { ...(await this.get(caller, id)), created: false }
  }

  #schemaOf({ tenant }: Caller, id: string): RegisteredSchema {
    const schema = this.#book.of({ tenant, id })
    if (schema === undefined) throw new ServerError('BODY_INVALID', `no schema is registered for "${id}"`)
    return schema
  }
}

const isAbsent = (error: unknown): boolean => error instanceof ServerError && ['NOT_FOUND', 'GONE'].includes(error.code)

function requireFitting(
  doc: Doc,
  { id, type, version }: DocumentState,
  schema: RegisteredSchema,
  advice: string,
): void {
  if (type !== 'doc') {
    const message = `the document is of type "${type}", which has no schema: read it with ?stored=true`
    throw new ServerError('TYPE_MISMATCH', message, { extra: { documentType: type } })
  }
  const missing = schema.missingMigration(doc)
  if (missing === undefined) return
  throw new ServerError(
    'PRECONDITION_FAILED',
    `version ${version} of "${id}" lacks the migration "${missing}": ${advice}`,
  )
}

function assignmentsOf(before: JsonObject, after: JsonObject): Operation[] {
  const changed = Object.entries(after).filter(([name, value]) => !isSameJson(before[name], value))
  const removed = Object.keys(before).filter((name) => !Object.hasOwn(after, name))
  return [
    ...changed.map(([name, value]) => ({ path: [name], type: 'assign', value })),
    ...removed.map((name) => ({ path: [name], type: 'assign' })),
  ]
}
