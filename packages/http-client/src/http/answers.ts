/** Parses responses and rejects those with missing fields, which may come from a proxy rather than the server. */
import type { JsonValue } from '@joinery/core'
import { type DocumentType, documentTypes } from '@joinery/sync'
import { ClientError } from '../errors.ts'
import type { PackedIds } from '../outbox/records.ts'
import type { DocumentPage, DocumentState, DocumentValue, LoggedOperation, LogPage } from '../types.ts'
import type { Changes } from '../view/changed.ts'
import { unpackIds } from '../view/packed-ids.ts'
import { Unavailable } from './failure.ts'
import type { JsonObject } from './transport.ts'

export interface OpsAnswer extends DocumentState {
  /** The full value. Undefined if the response contains `changes` instead. */
  readonly snapshot: JsonValue | undefined
  readonly changes: Changes | undefined
  readonly ids: readonly string[] | undefined
  readonly ops: readonly LoggedOperation[]
}

export function readState(json: JsonObject): DocumentState {
  const { id, type, version, incarnation, storeId } = json
  const known = documentTypes.includes(type as DocumentType)
  if (typeof id !== 'string' || !known || !Number.isSafeInteger(version)) throw malformed()
  if (typeof incarnation !== 'string' || typeof storeId !== 'string') throw malformed()
  return { id, type: type as DocumentType, version: version as number, incarnation, storeId }
}

export function readValue(json: JsonObject): DocumentValue {
  if (json.value === undefined) throw malformed()
  const ids = readIds(json)
  return { ...readState(json), value: json.value, ...(ids === undefined ? {} : { ids }) }
}

export function readOpsAnswer(json: JsonObject): OpsAnswer {
  const changes = json.changes as unknown as Changes | undefined
  if (json.snapshot === undefined && !Array.isArray(changes?.steps)) throw malformed()
  return { ...readState(json), snapshot: json.snapshot, changes, ids: readIds(json), ops: readLogged(json.ops) }
}

export function readLogPage(json: JsonObject): LogPage {
  const next = json.next
  return { ...readState(json), ops: readLogged(json.ops), ...(typeof next === 'number' ? { next } : {}) }
}

export function readPage(json: JsonObject): DocumentPage {
  if (!Array.isArray(json.documents)) throw malformed()
  const documents = (json.documents as JsonObject[]).map(readState)
  return { documents, ...(typeof json.cursor === 'string' ? { cursor: json.cursor } : {}) }
}

/**
 * Reads the document state from a 409 response so that the client can resynchronize. Returns undefined if there is
 * none. The caller passes the document type, because the response's `type` field holds the problem type.
 */
export function readReset(json: JsonObject, type: DocumentType): DocumentValue | undefined {
  try {
    return readValue({ ...json, type, value: json.snapshot })
  } catch {
    // Ignore the malformed snapshot. The caller still reports the conflict.
    return undefined
  }
}

/** Returns the server time from a `CLOCK_SKEW` error in milliseconds, or undefined if it is missing. */
export function readServerTime({ serverTime }: JsonObject): number | undefined {
  const ms =
    typeof serverTime === 'string' ? Date.parse(serverTime) : typeof serverTime === 'number' ? serverTime : Number.NaN
  return Number.isNaN(ms) ? undefined : ms
}

function readIds({ ids, idRuns }: JsonObject): readonly string[] | undefined {
  if (Array.isArray(idRuns)) return unpackIds(idRuns as unknown as readonly PackedIds[])
  return Array.isArray(ids) && ids.every((id) => typeof id === 'string') ? (ids as string[]) : undefined
}

function readLogged(ops: JsonValue | undefined): readonly LoggedOperation[] {
  if (!Array.isArray(ops)) throw malformed()
  return ops as unknown as LoggedOperation[]
}

function malformed(): Unavailable {
  const reason = new ClientError('CLIENT_BAD_ANSWER', 'the server response lacks required fields')
  return new Unavailable(reason, { answered: false })
}
