/** Sends a single HTTP request and parses its response. */

import type { JsonValue } from '@joinery/core'
import { encodeUtf8 } from '@joinery/core'
import { explain } from '@joinery/core/internal'
import { fetchWithinOrigin } from '@joinery/transport/redirects'
import { ClientError, type Problem } from '../errors.ts'
import type { Fetch, FetchAnswer, Host } from '../host.ts'
import type { ClientLimits } from '../limits.ts'
import { isPermanent, refusedError } from './failure.ts'

export interface TransportOptions {
  /** The server's base URL, without `/v1`. */
  readonly url: string
  readonly tenant: string
  readonly nodeId: string
  readonly apiKey: string | undefined
  readonly fetch: Fetch
  readonly host: Host
  readonly limits: Pick<ClientLimits, 'requestTimeoutMs' | 'answerBytesMax'>
}

export interface PlainRequest {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE'
  /** The path relative to `/v1`, including the query string. */
  readonly path: string
  readonly body?: string
}

export interface WireRequest extends PlainRequest {
  readonly idempotencyKey?: string
  /** The version that the client has. The server may respond with the changes since then instead of the value. */
  readonly changesFrom?: number | undefined
  /** The oldest version that the client builds on, or 0. The server holds it, and the version in its response. */
  readonly holdsFrom?: number
}

export type JsonObject = { readonly [key: string]: JsonValue | undefined }

const ACCEPT = 'application/json;ids=runs'

/** Returns the headers for the options of a request. `Accept` parameters need no CORS permission. */
export function optionHeaders(
  { idempotencyKey, changesFrom, holdsFrom }: WireRequest,
  host: Host,
): Record<string, string> {
  const changes = changesFrom === undefined ? '' : `;changes=${changesFrom}`
  const queue = holdsFrom === undefined ? '' : `;hold=${holdsFrom};now=${Math.floor(host.nowMs())}`
  return {
    Accept: ACCEPT + changes + queue,
    ...(idempotencyKey !== undefined && { 'Idempotency-Key': headerOf(idempotencyKey) }),
  }
}

export async function exchange(
  { url, fetch, ...caller }: Omit<TransportOptions, 'limits'>,
  { method, path, body }: PlainRequest,
  signal: AbortSignal,
  further?: Readonly<Record<string, string>>,
): Promise<{ readonly answer: FetchAnswer; readonly text: string }> {
  const headers: Record<string, string> = { ...callerHeaders(caller), Accept: ACCEPT, ...further }
  if (body !== undefined) headers['Content-Type'] = 'application/json'
  const answer = await fetchWithinOrigin(fetch, `${url.replace(/\/+$/, '')}/v1${path}`, {
    method,
    headers,
    signal,
    ...(body !== undefined && { body }),
  })
  return { answer, text: await answer.text() }
}

/** Returns the headers that identify the tenant, the node and the API key. */
export function callerHeaders({
  tenant,
  nodeId,
  apiKey,
}: Pick<TransportOptions, 'tenant' | 'nodeId' | 'apiKey'>): Record<string, string> {
  const headers: Record<string, string> = { 'X-Tenant-ID': headerOf(tenant), 'X-Node-ID': headerOf(nodeId) }
  if (apiKey !== undefined) headers['X-API-Key'] = headerOf(apiKey)
  return headers
}

/** Encodes a header value as UTF-8 with one character per byte, because `fetch` treats headers as Latin-1. */
function headerOf(value: string): string {
  return Array.from(encodeUtf8(value), (byte) => String.fromCharCode(byte)).join('')
}

/** Parses a response. Throws `CLIENT_REFUSED`, `CLIENT_OFFLINE` or `CLIENT_BAD_ANSWER`. */
export function accept({ status }: Pick<FetchAnswer, 'status'>, text: string, bytesMax: number): JsonObject {
  const json = text.length <= bytesMax ? parseObject(text) : undefined
  if (status >= 200 && status < 300 && json !== undefined && isOurs(json)) return json
  const problem = status >= 400 && json !== undefined ? problemIn(json, status) : undefined
  if (problem !== undefined) {
    if (isPermanent(problem)) throw refusedError(problem)
    const message = `${problem.code}: ${problem.detail ?? problem.title ?? 'retry later'}`
    throw new ClientError('CLIENT_OFFLINE', message, { problem })
  }
  // The response came from a proxy, captive portal or unrelated server. Browsers report redirects as status 0.
  const what =
    status < 400 && (status === 0 || status >= 300)
      ? (explain('the request was redirected: use the target URL') ?? 'redirected')
      : `expected a Joinery response, got status ${status}`
  throw new ClientError('CLIENT_BAD_ANSWER', what)
}

/** Recognizes a Joinery response by its fields. */
function isOurs({ storeId, documents }: JsonObject): boolean {
  return typeof storeId === 'string' || Array.isArray(documents)
}

/** Recognizes a Joinery error by its RFC 9457 `type`, because gateways send JSON errors and codes of their own. */
function problemIn(json: JsonObject, status: number): Problem | undefined {
  const { type, code } = json
  return typeof code === 'string' && type === `urn:joinery:error:${code}` ? { ...json, code, status } : undefined
}

function parseObject(text: string): JsonObject | undefined {
  try {
    const value: unknown = JSON.parse(text)
    return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as JsonObject) : undefined
  } catch {
    // Not JSON, so not from the sync server. The caller reports this.
    return undefined
  }
}

export function unreachable(cause: unknown, timedOut: boolean): ClientError {
  const message = timedOut ? 'the server did not answer in time' : 'the server cannot be reached'
  return new ClientError('CLIENT_OFFLINE', message, { cause })
}

/** Runs a request once, without retries, and aborts it on timeout. Throws a `ClientError`. */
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
