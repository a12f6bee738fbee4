/**
 * Validates deltas from other nodes before any of them is applied. An accepted delta is replicated to all nodes without
 * further checks, so it must satisfy the same rules as a local write.
 */
import {
  actorId,
  CoreError,
  type CoreErrorCode,
  limits as coreLimits,
  HybridClock,
  OrMap,
  replicaId,
  SchemaDoc,
  type TypeTable,
  tags,
} from '@joinery/core'
import { canonicalJson } from '@joinery/core/internal'
import { CatalogError, type CatalogErrorCode } from '../errors.ts'
import type { CatalogLimits } from '../limits.ts'
import { checkField, checkId } from '../model/checks.ts'
import { documentOf, type Shard, shardIn } from '../model/shards.ts'
import { changeName, deltasOf, type RowEffect, readCatalogChange, stateOf } from './describe.ts'

/** Catalog documents are never deleted and re-created, so their incarnation id is constant. */
const INCARNATION = '1'
const READER = actorId(replicaId('reader'), new Uint8Array(12))
const STATE = 'catalog:'
/** Supports only OR-maps, so that a state delta containing any other CRDT type is rejected. */
const onlyMaps: TypeTable = (tag, place) => (tag === tags.ormap ? new OrMap(place) : undefined)

/** A delta that passed all checks. */
export interface AdmittedDelta {
  readonly shard: Shard
  /** The change name, shared by all deltas with the same bytes. */
  readonly change: string
  readonly bytes: Uint8Array
  /** Each author's highest operation counter in the delta. */
  readonly clock: ReadonlyMap<string, number>
}

export interface AdmissionOptions {
  readonly limits: CatalogLimits
  /** The latest accepted timestamp, in microseconds since 1970. */
  readonly timeMaxMicros: number
  /** Per-request cache of validated changes, keyed by base64 encoding, because several deltas can share a change. */
  readonly checked: Map<string, CheckedChange>
}

/** A change that passed all checks, with the JSON text of its deltas. */
export interface CheckedChange {
  readonly admitted: AdmittedDelta
  readonly texts: ReadonlySet<string>
}

/** Validates a delta from another node. Throws `CATALOG_DELTA_*`. */
export function admitDelta(given: unknown, options: AdmissionOptions): AdmittedDelta {
  if (typeof given !== 'object' || given === null || Array.isArray(given))
    refuse('MALFORMED', 'a delta must be a JSON object')
  const { type, bytes: text } = given as { readonly type?: unknown; readonly bytes?: unknown }
  if (type !== 'orset' && type !== 'lww' && type !== 'state') refuse('MALFORMED', '"type" must be orset, lww or state')
  if (typeof text !== 'string') refuse('MALFORMED', '"bytes" must be a base64 string')
  try {
    return type === 'state' ? admitState(given, text, options) : admitChange(given, text, options)
  } catch (error) {
    if (error instanceof CoreError) throw asDeltaError(error)
    throw error
  }
}

function admitChange(given: object, text: string, options: AdmissionOptions): AdmittedDelta {
  const change = options.checked.get(text) ?? checkChange(text, options)
  options.checked.set(text, change)
  if (!change.texts.has(canonicalJson(given))) mismatch()
  return change.admitted
}

/** The highest valid flags value (the second byte of a change): see docs/protocol/format.md, section 4. */
const FLAGS_KNOWN = 15

function checkChange(text: string, options: AdmissionOptions): CheckedChange {
  const bytes = decodeBase64(text, options.limits)
  // Reject flags from a later format version: the fields of a delta cannot represent them.
  if ((bytes[1] ?? 0) > FLAGS_KNOWN)
    refuse('MALFORMED', 'the change has flags that this version does not support: upgrade this node')
  const change = readCatalogChange(bytes)
  const { shard, header, effects } = change
  if (header.incarnation !== INCARNATION) refuse('FOREIGN', 'the change belongs to a document other than this catalog')
  if (header.timeMicros > options.timeMaxMicros) ahead()
  for (const effect of effects) checkEffect(effect, options)
  const clock = new Map([[header.actor as string, header.first + header.length - 1]])
  const admitted = { shard, change: changeName(shard, header), bytes, clock }
  return { admitted, texts: new Set(deltasOf(change).map(canonicalJson)) }
}

function checkEffect({ id, field, effect: { write } }: RowEffect, { limits, timeMaxMicros }: AdmissionOptions): void {
  asForeign(() => {
    checkId(id, limits)
    if (field !== '') checkField(field, limits)
  })
  if (write === undefined) return
  if (write.timeMicros > timeMaxMicros) ahead()
  if (Buffer.byteLength(JSON.stringify(write.value)) > limits.metadataBytesMax) {
    refuse('FOREIGN', `a metadata value must be at most ${limits.metadataBytesMax} bytes`)
  }
}

/** Loads the state into a separate document that supports only the types of a catalog. */
function admitState(given: object, text: string, { limits, timeMaxMicros }: AdmissionOptions): AdmittedDelta {
  const bytes = decodeBase64(text, limits)
  const { key } = given as { readonly key?: unknown }
  const isNamed = typeof key === 'string' && key.startsWith(STATE)
  const shard = isNamed ? shardIn(documentOf(key.slice(STATE.length))) : undefined
  if (shard === undefined) refuse('MALFORMED', 'the key of a state delta must name a catalog shard')
  const actor = { id: READER, clock: new HybridClock(() => 0) }
  const doc = new SchemaDoc({ actor, incarnation: INCARNATION, types: onlyMaps })
  doc.apply(bytes, { timeMaxMicros })
  const state = stateOf(shard, doc)
  const fields = Object.keys(doc.toJSON() as object)
  if (fields.some((field) => !Object.hasOwn(state.entries, field)))
    refuse('FOREIGN', 'a state delta must contain only catalog entries')
  if (canonicalJson(state) !== canonicalJson(given)) mismatch()
  for (const entries of Object.values(state.entries)) {
    for (const [id, metadata] of Object.entries(entries)) {
      asForeign(() => {
        checkId(id, limits)
        for (const field of Object.keys(metadata)) checkField(field, limits)
      })
    }
  }
  return { shard, change: state.change, bytes, clock: new Map(Object.entries(state.clock)) }
}

function decodeBase64(text: string, { deltaBytesMax }: CatalogLimits): Uint8Array {
  if (text.length > Math.ceil(deltaBytesMax / 3) * 4)
    refuse('MALFORMED', `a delta must be at most ${deltaBytesMax} bytes`)
  const bytes = Buffer.from(text, 'base64')
  // Node skips invalid base64 characters, so different strings could decode to the same bytes.
  if (bytes.toString('base64') !== text) refuse('MALFORMED', '"bytes" must be a base64 string')
  return new Uint8Array(bytes)
}

/** Runs a content check and rethrows its `CatalogError` as `CATALOG_DELTA_FOREIGN`. */
function asForeign(check: () => void): void {
  try {
    check()
  } catch (error) {
    if (error instanceof CatalogError) refuse('FOREIGN', error.message)
    throw error
  }
}

const codes: Partial<Record<CoreErrorCode, CatalogErrorCode>> = {
  CORE_TIME_AHEAD: 'CATALOG_DELTA_AHEAD',
  CORE_ACTOR_FORKED: 'CATALOG_DELTA_FORKED',
  CORE_ACTOR_REUSED: 'CATALOG_DELTA_FORKED',
  CORE_INCARNATION_MISMATCH: 'CATALOG_DELTA_FOREIGN',
  CORE_FORMAT_UNSUPPORTED: 'CATALOG_DELTA_FOREIGN',
  CORE_BUFFER_FULL: 'CATALOG_DELTA_EARLY',
}

function asDeltaError(cause: CoreError): CatalogError {
  const code = codes[cause.code]
  if (code !== undefined) return new CatalogError(code, cause.message, { cause })
  return new CatalogError('CATALOG_DELTA_MALFORMED', `cannot decode the delta: ${cause.message}`, { cause })
}

/** Returns the latest acceptable timestamp, allowing for clock drift. */
export function timeMaxMicros(nowMs: number): number {
  return (nowMs + coreLimits.clockDriftMsMax) * 1000
}

function refuse(why: 'MALFORMED' | 'FOREIGN' | 'MISMATCH' | 'AHEAD', detail: string): never {
  throw new CatalogError(`CATALOG_DELTA_${why}`, detail)
}

function mismatch(): never {
  refuse('MISMATCH', 'the JSON fields of the delta do not match its encoded bytes')
}

function ahead(): never {
  refuse('AHEAD', `a timestamp is more than ${coreLimits.clockDriftMsMax} ms ahead of this node's clock`)
}
