import type { VersionVector } from '../causality/version-vector.ts'
import type { JsonValue } from '../codec/json.ts'
import * as $ from '../kernel/members.ts'
import type { SchemaDoc } from './doc.ts'
import type { FieldSpecs } from './schema.ts'

/**
 * Returns a document at a version, as read-only parts for `load`. Unlike a snapshot, they may contain unknown types.
 * Throws `CORE_PRECONDITION_FAILED` if the version is unknown or older than the log.
 */
export function partsAt<S extends FieldSpecs, J extends JsonValue>(
  doc: SchemaDoc<S, J>,
  version: VersionVector,
): readonly Uint8Array[] {
  const { history } = doc[$.replica]
  return [...history.base, ...history.changesUpTo(version)]
}
