/**
 * Records a document's migrations outside its fields, where applications and earlier releases do not see them.
 * Migrations that existed when the document was created are listed in its incarnation id. All other migration metadata
 * is encoded in the actor names of empty changes.
 */
import { type ReplicaId, replicaOf } from '../causality/actor.ts'
import { migrationName } from '../causality/reserved-actors.ts'
import type { VersionVector } from '../causality/version-vector.ts'
import { checksum32 } from '../codec/checksum.ts'
import { encodeUtf8 } from '../codec/utf8.ts'

/** More would not fit into an incarnation id. */
const SUFFIXES_MAX = 6

/** The part of a document that shows which migrations have run. */
export interface Versioned {
  /** Identifies one lifetime of the document, from its creation to its deletion. */
  readonly incarnation?: string
  /** Returns the changes that the document includes. */
  version(): VersionVector
}

/** Returns the incarnation suffix (a period and five characters) of documents created with a migration. */
export function incarnationSuffix(migration: ReplicaId): string {
  return `.${(checksum32(encodeUtf8(migrationName(migration))) >>> 7).toString(36).padStart(5, '0')}`
}

/** Returns the suffixes of a new document's incarnation. Older releases of an application look for earlier ones. */
export const joinSuffixes = (suffixes: readonly unknown[]): string => suffixes.slice(-SUFFIXES_MAX).join('')

/** Returns how many migrations a document is known to have begun with. */
export function countSuffixes(incarnation: string): number {
  return /^[\w-]{16,}\./.test(incarnation) ? (incarnation.match(/\.[0-9a-z]{5}(?![^.])/g)?.length ?? 0) : 0
}

/** Whether a document was created by a release that included this migration, and so never used the old schema. */
export function beganWith(migration: ReplicaId, incarnation = ''): boolean {
  return incarnation.includes(incarnationSuffix(migration))
}

/** Whether a document has been migrated, or was created by a client that had the migration. */
export function hasMigration(doc: Versioned, migration: ReplicaId): boolean {
  return beganWith(migration, doc.incarnation) || hasAuthor(doc, migration)
}

export function hasAuthor(doc: Versioned, replica: ReplicaId): boolean {
  for (const [actor] of doc.version().entries()) if (replicaOf(actor) === replica) return true
  return false
}
