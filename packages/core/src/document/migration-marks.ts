/**
 * Marks: what a document records about migrations outside its fields, where applications and earlier releases do not
 * see it. A new document names in its incarnation the migrations that it began with. Any other mark is an empty change
 * whose author's name carries the information.
 */
import { type ReplicaId, replicaOf } from '../causality/actor.ts'
import { migrationName } from '../causality/reserved-actors.ts'
import type { VersionVector } from '../causality/version-vector.ts'
import { checksum32 } from '../codec/checksum.ts'
import { encodeUtf8 } from '../codec/utf8.ts'
import { openChange } from './change.ts'
import { CONTENT_MICROS, changeBy, contentActor, unnamedActor } from './content-actor.ts'
import { SchemaDoc } from './doc.ts'

/** Documents, as far as migrations are concerned. */
export interface Versioned {
  readonly incarnation?: string
  version(): VersionVector
}

/** What the incarnation of a document contains if it began with a migration: a dot and five characters. */
export function incarnationSuffix(migration: ReplicaId): string {
  return `.${(checksum32(encodeUtf8(migrationName(migration))) >>> 7).toString(36).padStart(5, '0')}`
}

/** Whether a document was created by a release that had a migration, so that it never had the old form. */
export function beganWith(migration: ReplicaId, incarnation = ''): boolean {
  return incarnation.includes(incarnationSuffix(migration))
}

export function hasAuthor(doc: Versioned, replica: ReplicaId): boolean {
  for (const [actor] of doc.version().entries()) if (replicaOf(actor) === replica) return true
  return false
}

/** A migration that changes nothing and depends on nothing. */
export function emptyMigration(replica: ReplicaId, incarnation: string): Uint8Array {
  const doc = new SchemaDoc({ actor: unnamedActor(replica), incarnation })
  const made = openChange(doc.change(() => {}, { timeMicros: CONTENT_MICROS, evenIfEmpty: true }) as Uint8Array)
  return changeBy(contentActor(made), made, incarnation)
}
