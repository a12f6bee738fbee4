/** Migrates the documents of a prefix without waiting for anybody to open them. */
import type { FieldSpecs, Schema } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import type { Client } from '../client/types.ts'
import type { OpenOptions } from '../document/types.ts'
import { unmigratedIds } from './unmigrated.ts'

/** The outcome of `migrateDocuments`. */
export interface MigrationProgress {
  /** The number of documents that were migrated. */
  readonly migrated: number
  /** The documents that still have their old form, with the reason. */
  readonly failed: readonly { readonly id: string; readonly reason: string }[]
}

const PAGE = 1_000
const AT_ONCE = 8

/**
 * Applies a schema's migrations to every document of a prefix that the user may read and that lacks the last of them.
 * Waits for a connection, and can be repeated. Throws `CLIENT_ARGUMENT` or `CLIENT_CLOSED`.
 */
export async function migrateDocuments<S extends FieldSpecs>(
  client: Client,
  prefix: string,
  { schema, ...options }: OpenOptions & { readonly schema: Schema<S> },
): Promise<MigrationProgress> {
  const { name: migration } = schema.migrations?.at(-1) ?? refuse('CLIENT_ARGUMENT', 'the schema has no migration')
  const failed = new Map<string, string>()
  let migrated = 0
  const migrate = async (id: string): Promise<void> => {
    const doc = client.open(id, schema, options)
    try {
      await doc.loaded
      if (!doc.status.needsMigration) migrated += 1
      else failed.set(id, doc.status.lastError?.message ?? 'the user may not write the document')
    } catch (error) {
      failed.set(id, error instanceof Error ? error.message : String(error))
    } finally {
      await doc.close()
    }
  }
  for (let after: string | undefined; ;) {
    const ids = await unmigratedIds(client, { prefix, migration, limit: PAGE, after })
    if (ids === undefined)
      refuse('CLIENT_ARGUMENT', `the server cannot list the documents of "${prefix}" that need migrating`)
    const rest = ids.values()
    const work = async (): Promise<void> => {
      for (const id of rest) await migrate(id)
    }
    await Promise.all(Array.from({ length: AT_ONCE }, work))
    if (ids.length < PAGE) return { migrated, failed: Array.from(failed, ([id, reason]) => ({ id, reason })) }
    after = ids.at(-1)
  }
}
