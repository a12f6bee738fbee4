/** One request and its answer. */

import type { JsonValue } from '@joinery/core'
import { encodeUtf8 } from '@joinery/core/internal/utf8'
import { fetchWrite } from '@joinery/transport/redirects'
import { ClientError, type Problem } from '../errors.ts'
import type { Fetch, FetchAnswer, Host } from '../host.ts'
import type { ClientLimits } from '../limits.ts'
import { isPermanent, refusedError } from './failure.ts'

export interface TransportOptions {
  /** Where the server is, without `/v1`. */
  readonly url: string
  readonly tenant: string
  readonly nodeId: string
  readonly apiKey: string | undefined
  readonly fetch: Fetch
  readonly host: Host
  readonly limits: Pick<ClientLimits, 'requestTimeoutMs' | 'answerBytesMax'>
}

export interface WireRequest {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE'
  /** Below `/v1`, with its query. */
  readonly path: string
  readonly body?: string
  readonly idempotencyKey?: string
  /** The version whose value is known here: the answer may say what changed instead of the whole value. */
  readonly changesFrom?: number | undefined
}

export type JsonObject = { readonly [key: string]: JsonValue | undefined }

export async function exchange(
  { url, fetch, ...caller }: Omit<TransportOptions, 'limits'>,
  { method, path, body, idempotencyKey, changesFrom }: WireRequest,
  signal: AbortSignal,
): Promise<{ readonly answer: FetchAnswer; readonly text: string }> {
  // Parameters of `Accept`: servers that do not know them answer as ever, and pages may send them anywhere.
  const changes = changesFrom === undefined ? '' : `;changes=${changesFrom}`
  const headers = callerHeaders(caller)
  headers.Accept = `application/json;ids=runs${changes}`
  if (body !== undefined) headers['Content-Type'] = 'application/json'
  if (idempotencyKey !== undefined) headers['Idempotency-Key'] = headerOf(idempotencyKey)
  const answer = await fetchWrite(fetch, `${url.replace(/\/+$/, '')}/v1${path}`, {
    method,
    headers,
    signal,
    ...(body !== undefined && { body }),
    ...(method !== 'GET' && { redirect: 'manual' }),
  })
  return { answer, text: await answer.text() }
}

/** Who sends a request, for whom. */
export function callerHeaders({
  tenant,
  nodeId,
  apiKey,
}: Pick<TransportOptions, 'tenant' | 'nodeId' | 'apiKey'>): Record<string, string> {
  const headers: Record<string, string> = { 'X-Tenant-ID': headerOf(tenant), 'X-Node-ID': headerOf(nodeId) }
  if (apiKey !== undefined) headers['X-API-Key'] = headerOf(apiKey)
  return headers
}

/** A header carries bytes, and `fetch` takes them as characters of Latin-1: the server reads UTF-8 from them. */
function headerOf(value: string): string {
  return Array.from(encodeUtf8(value), (byte) => String.fromCharCode(byte)).join('')
}

/** Reads an answer. Throws `CLIENT_REFUSED`, `CLIENT_OFFLINE`, `CLIENT_BAD_ANSWER`. */
export function accept({ status }: Pick<FetchAnswer, 'status'>, text: string, bytesMax: number): JsonObject {
  const json = text.length <= bytesMax ? parseObject(text) : undefined
  if (status >= 200 && status < 300 && json !== undefined && isOurs(json)) return json
  const problem = status >= 400 && json !== undefined ? problemIn(json, status) : undefined
  if (problem !== undefined) {
    if (isPermanent(problem)) throw refusedError(problem)
    const message = `${problem.code}: ${problem.detail ?? problem.title ?? 'later'}`
    throw new ClientError('CLIENT_OFFLINE', message, { problem })
  }
  // A proxy, a captive portal, another server: whatever it said, it was not about our request. Browsers show the status of a redirect as 0.
  const what =
    status < 400 && (status === 0 || status >= 300)
      ? 'a redirect that writes do not follow: use the URL it leads to'
      : `status ${status} without an answer or problem document of Joinery`
  throw new ClientError('CLIENT_BAD_ANSWER', what)
}

/** Every answer about documents names its store, or lists such answers. Earlier servers name none for a migration. */
function isOurs({ storeId, documents, accepted }: JsonObject): boolean {
  return typeof storeId === 'string' || Array.isArray(documents) || typeof accepted === 'boolean'
}

/** Gateways answer in JSON as well, with codes and problem documents of their own: a problem is named by its `type` (RFC 9457). */
function problemIn(json: JsonObject, status: number): Problem | undefined {
  const { type, code } = json
  return typeof code === 'string' && type === `urn:joinery:error:${code}` ? { ...json, code, status } : undefined
}

function parseObject(text: string): JsonObject | undefined {
  try {
    const value: unknown = JSON.parse(text)
    return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as JsonObject) : undefined
  } catch {
    // Not a response of the sync server, which the caller reports.
    return undefined
  }
}

export function unreachable(cause: unknown, timedOut: boolean): ClientError {
  const message = timedOut ? 'the server did not answer in time' : 'the server cannot be reached'
  return new ClientError('CLIENT_OFFLINE', message, { cause })
}

/** Runs a request that nothing repeats, and aborts it when its time is over. Throws a `ClientError`. */
export async function withDeadline<A>(
  { host, requestTimeoutMs }: { readonly host: Host; readonly requestTimeoutMs: number },
  send: (signal: AbortSignal) => Promise<A>,
): Promise<A> {
  const abort = new AbortController()
  const cancel = host.setTimer(requestTimeoutMs, () => abort.abort())
  try {
    return await send(abort.signal)
  } catch (error) {
    throw error instanceof ClientError ? error : unreachable(error, abort.signal.aborted)
  } finally {
    cancel()
  }
}
