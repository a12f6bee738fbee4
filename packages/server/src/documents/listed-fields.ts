/** Reads the values that lists show of a document. */
import { CoreError, type Doc } from '@joinery/core'
import { hasMigration, migrationReplica } from '@joinery/core/internal'
import { listedValueOf, migrationIn } from '@joinery/sync/internal'
import type { ListedFields } from './attributes.ts'

export function listedFieldsOf(doc: Doc, names: readonly string[]): ListedFields {
  const values = names.map((name) => {
    const migration = migrationIn(name)
    return [
      name,
      migration === undefined ? listedValueOf((field) => doc.find([field]), name) : isMigrated(doc, migration),
    ]
  })
  return Object.fromEntries(values)
}

function isMigrated(doc: Doc, migration: string): boolean | null {
  try {
    return hasMigration(doc, migrationReplica(migration))
  } catch (error) {
    // No migration can have this name.
    if (error instanceof CoreError) return null
    throw error
  }
}
