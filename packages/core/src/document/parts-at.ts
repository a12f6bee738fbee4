import type { VersionVector } from '../causality/version-vector.ts'
import type { JsonValue } from '../codec/json.ts'
import * as $ from '../kernel/members.ts'
import type { SchemaDoc } from './doc.ts'
import type { FieldSpecs } from './schema.ts'

/**
 * A document at a version, as parts for `load`. Unlike a snapshot, they may contain types that this build does not know.
 * Do not modify them. Throws `CORE_PRECONDITION_FAILED` for a version that is older than the log, or unknown here.
 */
export function partsAt<S extends FieldSpecs, J extends JsonValue>(
  doc: SchemaDoc<S, J>,
  version: VersionVector,
): readonly Uint8Array[] {
  const { history } = doc[$.replica]
  return [...history.base, ...history.changesUpTo(version)]
}
