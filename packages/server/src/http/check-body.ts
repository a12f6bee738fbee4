/** Parses and validates the JSON body of a request. */
import type { JsonValue } from '@joinery/core'
import { checkValue, HttpError, parseJson } from '@joinery/http'
import type * as z from 'zod'
import { ServerError } from '../errors.ts'
import type { ServerLimits } from '../limits.ts'
import { migrateRequest } from '../migrations/queued-requests.ts'
import { documentTypes } from './schemas/operations.ts'

export function checkBody<Body>(bytes: Uint8Array, schema: z.ZodType<Body>, limits: ServerLimits): Body {
  const sent = parseJson(bytes, limits.bodyDepthMax, isTimeOfWrite)
  checkBeforehand(sent, limits.opsPerRequestMax)
  try {
    return checkValue(migrateRequest(sent), schema)
  } catch (error) {
    if (!(error instanceof HttpError) || !isAboutOperations(error.extra.errors)) throw error
    throw new ServerError('OP_INVALID', error.message, { extra: error.extra })
  }
}

/** Matches `ops[i].ts_unix_ns`. Rounding it to double precision is harmless, as only microseconds are stored. */
function isTimeOfWrite(path: readonly PropertyKey[]): boolean {
  return path.length === 3 && path[0] === 'ops' && path[2] === 'ts_unix_ns'
}

/** Returns whether all schema validation errors concern operations. */
function isAboutOperations(errors: JsonValue | undefined): boolean {
  return Array.isArray(errors) && errors.every((error) => /^\/ops\/./.test((error as { pointer: string }).pointer))
}

/** Runs the checks that have specific error codes, and bounds the input size before schema validation. */
function checkBeforehand(sent: JsonValue, opsMax: number): void {
  const { type, ops } = (sent ?? {}) as { readonly type?: JsonValue; readonly ops?: JsonValue }
  if (typeof type === 'string' && !(documentTypes as readonly string[]).includes(type)) {
    throw new ServerError('TYPE_UNKNOWN', `${JSON.stringify(type.slice(0, 100))} is not a known document type`, {
      extra: { types: documentTypes },
    })
  }
  if (Array.isArray(ops) && ops.length > opsMax) {
    throw new ServerError('TOO_MANY_OPS', `a request can have at most ${opsMax} operations, got ${ops.length}`, {
      extra: { opsPerRequestMax: opsMax },
    })
  }
  for (const [i, op] of (Array.isArray(ops) ? ops : []).entries()) {
    if (typeof op === 'object' && op !== null && Object.keys(op).length > OP_MEMBERS_MAX) {
      throw new ServerError('OP_INVALID', `ops[${i}] must have at most ${OP_MEMBERS_MAX} members`)
    }
  }
}

/** Maximum members per operation: more than any valid one has, but few enough to list in an error. */
const OP_MEMBERS_MAX = 32
