/** The errors of the document routes on a node. */
import { type ErrorEntry, HttpError, httpErrors, Refusal, shardingErrors, shardRefusal } from '@joinery/http'
import { OperationError } from '@joinery/sync'
import { asServerError } from '../as-server-error.ts'
import { refusalOfOperation, ServerError, type ServerErrorCode } from '../errors.ts'
import { refusalTable } from '../refusals.ts'

export const replicaErrors: Readonly<Record<string, ErrorEntry>> = { ...refusalTable, ...shardingErrors, ...httpErrors }

/** The general advice names a parameter that these routes lack. */
const NO_OWNER = { advice: 'Start one of the nodes that own it.' }

const codes = new Map<unknown, ServerErrorCode>([
  ['NODE_DOCUMENT_MISSING', 'NOT_FOUND'],
  ['NODE_DOCUMENT_INVALID', 'ID_INVALID'],
  ['NODE_STOPPED', 'SHUTTING_DOWN'],
  ['REPLICATION_ENDED', 'GONE'],
  ['REPLICATION_BUSY', 'OVERLOADED'],
  ['REPLICATION_FULL', 'OVERLOADED'],
  ['REPLICATION_STORE', 'STORE_UNAVAILABLE'],
  ['REPLICATION_DAMAGED', 'STORE_UNAVAILABLE'],
  ['PLACEMENT_CONFINED', 'PERMISSION_DENIED'],
])

export function refusalOf(cause: unknown): Refusal {
  if (cause instanceof Refusal) return cause
  if (cause instanceof OperationError) return refusalOfOperation(cause)
  const { code, message } = Object(cause) as { readonly code?: unknown; readonly message: string }
  const ofShard = shardRefusal(code, message, { cause, ...(code === 'PLACEMENT_NO_OWNER' && { words: NO_OWNER }) })
  if (ofShard !== undefined) return ofShard
  const known = codes.get(code)
  return known === undefined ? asServerError(cause) : new ServerError(known, message, { cause })
}

/** Refuses the parts of a request that need the log of a sync server. Ignoring one would change its meaning. */
export function refuseUnsupported(parts: Readonly<Record<string, unknown>>): void {
  const name = Object.keys(parts).find((key) => parts[key] !== undefined)
  if (name !== undefined) throw new HttpError('BODY_INVALID', `a node does not support ${name}`)
}

/** Returns undefined instead of rejecting if there is no such document. */
export async function unlessMissing<T>(result: Promise<T>): Promise<T | undefined> {
  try {
    return await result
  } catch (error) {
    if (['NOT_FOUND', 'GONE'].includes(refusalOf(error).code)) return undefined
    throw error
  }
}
