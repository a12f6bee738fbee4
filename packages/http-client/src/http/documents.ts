/** Requests that delete, download or migrate a document, or read its history. */
import type { JsonValue, Patch } from '@joinery/core'
import { ClientError } from '../errors.ts'
import { type DocumentRequestOptions, send } from './send.ts'

/** Deletes a document on the server. Throws the same errors as `send`. */
export async function deleteDocument(id: string, options: DocumentRequestOptions): Promise<void> {
  await send({ method: 'DELETE', path: `/docs/${encodeURIComponent(id)}` }, options)
}

/** Returns a snapshot of the server's document. Throws the same errors as `send`. */
export async function downloadDocument(id: string, options: DocumentRequestOptions): Promise<Uint8Array> {
  const { bytes } = await send({ method: 'GET', path: `/docs/${encodeURIComponent(id)}?bytes=true` }, options)
  return Uint8Array.fromBase64(bytes as string)
}

/**
 * Submits a migration. Also succeeds if the server already has it. Throws the same errors as `send`.
 * @param level if given, `change` is a bundle or snapshot whose edits were converted for this many migrations.
 */
export async function migrateDocument(
  id: string,
  change: Uint8Array,
  options: DocumentRequestOptions,
  level?: number,
): Promise<void> {
  const path = `/docs/${encodeURIComponent(id)}/migrations`
  // A large migration takes longer to upload and apply, so allow one full timeout per MiB.
  const requestTimeoutMs = Math.min(2 ** 31 - 1, options.requestTimeoutMs * Math.ceil(change.length / 2 ** 20))
  const body = JSON.stringify({ change: change.toBase64(), level })
  await send({ method: 'POST', path, body }, { ...options, requestTimeoutMs })
}

/** Selects a page of a document's history, and how much detail it has. */
export interface HistoryQuery {
  /** Entries per page, from 1 to 1,000. Default: 100. */
  readonly limit?: number
  /** The `next` value of the previous page. */
  readonly before?: number
  /** Whether to include the id ranges used by each entry's changes. */
  readonly ids?: boolean
  /** Whether to combine simultaneous edits from several devices into one entry with `authors`. */
  readonly together?: boolean
}

/** A run of consecutive ids, such as those of typed characters. */
export interface IdRange {
  /** The actor that the ids belong to. */
  readonly actor: string
  /** The counter of the first id. */
  readonly first: number
  /** The counter of the last id, inclusive. */
  readonly last: number
}

/** One change, or several made by one device within a minute. Only changes without a message are grouped. */
export interface HistoryEntry {
  /** The document's server version after this entry. */
  readonly version: number
  /** The number of changes combined in this entry. */
  readonly changes: number
  /** The server-verified author: `user:ID`, or `node:NAME` for a device with its own key. Otherwise undefined. */
  readonly who: string | undefined
  /** Name of the device. */
  readonly node: string
  /** When the change was made according to the device's clock, in milliseconds since 1970. */
  readonly madeAtMs: number
  /** When the server stored the change. Later than `madeAtMs` for offline edits. */
  readonly storedAtMs: number
  /** The description that the author attached to the change, if any. */
  readonly message: string | undefined
  /** The modifications, in the same format as in document change events. */
  readonly patches: readonly Patch[]
  /** All authors, if the query set `together` and there are several. `who` and `node` identify the last author. */
  readonly authors?: readonly { readonly who?: string; readonly node: string }[]
  /** The id ranges that the changes used, if the query set `ids`. */
  readonly ids?: readonly IdRange[]
}

/** One page of a document's history. */
export interface HistoryPage {
  /** The entries, newest first. */
  readonly entries: readonly HistoryEntry[]
  /** Pass this as `before` to get the next page. Undefined on the last page. */
  readonly next: number | undefined
}

type WireEntry = Omit<HistoryEntry, 'madeAtMs' | 'storedAtMs'> & { readonly madeAt: string; readonly time: string }

/** Fetches a page of a document's history. Throws the same errors as `send`. */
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
    // Prefix patch paths with `value`, the field under which the client exposes a single-type document.
    const place = answer.type === 'doc' ? [] : ['value']
    return { entries: (entries as unknown as WireEntry[]).map((entry) => read(entry, place)), next }
  } catch (error) {
    // A document does not exist on the server until its first change, so its history is empty.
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
