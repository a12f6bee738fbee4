/** Migrates a document for a request that reads it, one step at a time. The server writes, so a reader can cause it. */
import type { Doc } from '@joinery/core'
import type { NextMigration } from '@joinery/core/internal'
import type { DocumentKey } from '@joinery/sync'
import type { ServiceParts } from '../../api/assemble.ts'
import { migrateDocument } from '../../api/migrate.ts'
import { ServerError } from '../../errors.ts'
import type { RegisteredSchema } from './registered-schema.ts'

/** The node as which migrations are sent, as by `joinery schema migrate`. */
const NODE = 'joinery-schema'

const THROWN = {
  title: 'A migration has failed for this document',
  advice:
    'Correct the migration and deploy it again. To see the data that it gets, read the document with ?stored=true.',
}

export class MigrationOnRead {
  readonly #parts: ServiceParts
  readonly #key: DocumentKey
  readonly #schema: RegisteredSchema
  readonly #next: NextMigration
  #prepared: Uint8Array | undefined
  #sent: string | undefined

  constructor(parts: ServiceParts, key: DocumentKey, schema: RegisteredSchema, next: NextMigration) {
    this.#parts = parts
    this.#key = key
    this.#schema = schema
    this.#next = next
  }

  /** Computes the next step, and returns whether there is one. Call it under the document's lock. */
  prepare(doc: Doc): boolean {
    // The markers of retired fields follow the last migration.
    if (this.#sent === undefined && this.#schema.missingMigration(doc) === undefined) return false
    try {
      const change = this.#next(doc, (cause) => this.#warn(cause))
      this.#prepared = change?.toBase64() === this.#sent ? undefined : change
    } catch (cause) {
      this.#fail(cause, (cause as Error).message, THROWN)
    }
    return this.#prepared !== undefined
  }

  /** Stores the prepared step, and returns whether there was one. */
  async store(): Promise<boolean> {
    const [change, { tenant, id }] = [this.#prepared, this.#key]
    if (change === undefined) return false
    this.#prepared = undefined
    this.#sent = change.toBase64()
    await migrateDocument(this.#parts.live, { tenant, node: NODE }, id, change).catch((cause) => this.#fail(cause))
    return true
  }

  #warn(cause: unknown): void {
    this.#parts.onWarning?.(`a migration of "${this.#key.id}" has failed`, cause)
  }

  #fail(cause: unknown, reason = 'its log has the reason', words?: typeof THROWN): never {
    this.#warn(cause)
    const message = `the server could not migrate "${this.#key.id}": ${reason}`
    throw new ServerError('PRECONDITION_FAILED', message, { cause, ...(words && { words }) })
  }
}
