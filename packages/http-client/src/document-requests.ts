/** Single requests about a document, without a queue. Pages load this when they need it. */
import type { JsonValue, Patch } from '@joinery/core'
import { toBase64 } from '@joinery/core/base64'
import { ClientError } from './errors.ts'
import type { JsonObject } from './http/exchange.ts'
import { type DocumentRequestOptions, send } from './http/send.ts'
import { fetchVersion, type VersionsRequest, versionsRequest } from './http/versions.ts'

export type { DocumentRequestOptions }

/** Resolves when the server has deleted it. Throws as `send`. */
export async function deleteDocument(id: string, options: DocumentRequestOptions): Promise<void> {
  await send({ method: 'DELETE', path: `/docs/${encodeURIComponent(id)}` }, options)
}

/** A document at an earlier version, as `Doc.load` reads it. Throws as `send`. */
export function readVersion(id: string, version: number, options: DocumentRequestOptions): Promise<Uint8Array> {
  return fetchVersion(id, version, (request) => send(request, options))
}

/** A request about the named versions and checkpoints of a document. Throws as `send`. */
export function requestVersions(
  id: string,
  request: VersionsRequest,
  options: DocumentRequestOptions,
): Promise<JsonObject> {
  return send(versionsRequest(id, request), options)
}

/** Resolves when the server has taken a migration, now or earlier. Throws as `send`. */
export async function migrateDocument(id: string, change: Uint8Array, options: DocumentRequestOptions): Promise<void> {
  const path = `/docs/${encodeURIComponent(id)}/migrations`
  // A large migration takes longer to upload and to apply: as long again for each MiB.
  const requestTimeoutMs = Math.min(2 ** 31 - 1, options.requestTimeoutMs * Math.ceil(change.length / 2 ** 20))
  const body = JSON.stringify({ change: toBase64(change) })
  await send({ method: 'POST', path, body }, { ...options, requestTimeoutMs })
}

export interface HistoryQuery {
  /** Entries of a page: 1 to 1,000, by default 100. */
  readonly limit?: number
  /** `next` of the page before. */
  readonly before?: number
  /** Whether to tell the ids of what was written. */
  readonly ids?: boolean
  /** Lists what several devices edited at the same time as one entry, with `authors`. */
  readonly together?: boolean
}

/** Ids that follow each other, such as those of typed characters. */
export interface IdRange {
  readonly actor: string
  readonly first: number
  readonly last: number
}

/** One change, or what a device changed within a minute without a message. */
export interface HistoryEntry {
  /** The version of the document at the server that it led to. */
  readonly version: number
  /** How many changes it combines. */
  readonly changes: number
  /** Who it was, as the server verified: `user:ID`, or `node:NAME` for a device with a key of its own. Undefined for others. */
  readonly who: string | undefined
  /** Name of the device. */
  readonly node: string
  /** When it was made by the clock of the device, milliseconds since 1970. */
  readonly madeAtMs: number
  /** When the server stored it: later for what was changed offline. */
  readonly storedAtMs: number
  readonly message: string | undefined
  /** What it changed, as the events of the document tell it. */
  readonly patches: readonly Patch[]
  /** With `together`: everybody who took part, if there were several. `who` and `node` are the last of them. */
  readonly authors?: readonly { readonly who?: string; readonly node: string }[]
  /** The ids that it used, if the query asked for them. */
  readonly ids?: readonly IdRange[]
}

export interface HistoryPage {
  /** The newest first. */
  readonly entries: readonly HistoryEntry[]
  /** `before` of the next page; undefined on the last. */
  readonly next: number | undefined
}

type WireEntry = Omit<HistoryEntry, 'madeAtMs' | 'storedAtMs'> & { readonly madeAt: string; readonly time: string }

/** Throws as `send`. */
export async function readHistory(
  id: string,
  { limit, before, ids, together }: HistoryQuery,
  options: DocumentRequestOptions,
): Promise<HistoryPage> {
  const query = Object.entries({ limit, before, ids, together }).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}=${value}`,
  )
  try {
    const answer = await send(
      { method: 'GET', path: `/docs/${encodeURIComponent(id)}/history?${query.join('&')}` },
      options,
    )
    const { entries, next } = answer as { readonly entries?: JsonValue; readonly next?: number }
    // A document of one type is a field of that name here.
    const place = answer.type === 'doc' ? [] : ['value']
    return { entries: (entries as unknown as WireEntry[]).map((entry) => read(entry, place)), next }
  } catch (error) {
    // It begins with its first change.
    if (error instanceof ClientError && error.problem?.code === 'NOT_FOUND') return { entries: [], next: undefined }
    throw error
  }
}

function read({ madeAt, time, who, message, ...entry }: WireEntry, place: readonly string[]): HistoryEntry {
  return {
    ...entry,
    who,
    message,
    madeAtMs: Date.parse(madeAt),
    storedAtMs: Date.parse(time),
    patches: entry.patches.map((patch) => ({ ...patch, path: [...place, ...patch.path] })),
  }
}
