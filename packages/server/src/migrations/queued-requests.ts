/**
 * A queue may hold a request of 0.4.0 that asks for format 2 or for strict types, which every write has. It must be
 * accepted as it is, because a server that has already stored it recognizes only the same bytes.
 */
import type { JsonValue } from '@joinery/core'
import { isArray, isObject } from '@joinery/core/internal'

/** Returns the body of a write to a document without those members, and any other body unchanged. */
export function migrateRequest(body: JsonValue): JsonValue {
  if (!isObject(body) || typeof body.type !== 'string') return body
  const { format, ...rest } = body
  const request = format === 2 ? rest : body
  return isArray(body.ops) ? { ...request, ops: body.ops.map(migrateOperation) } : request
}

function migrateOperation(op: JsonValue): JsonValue {
  if (!isObject(op) || typeof op.strict !== 'boolean' || op.type === 'patch') return op
  const { strict: _, ...rest } = op
  return rest
}
