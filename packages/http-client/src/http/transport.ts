/** One request and its answer. Nothing is repeated here. */

import type { JsonValue } from '@joinery/core'
import { encodeUtf8 } from '@joinery/core/internal/utf8'
import { parseRetryAfter } from '@joinery/sync/internal/retry-after'
import { fetchWrite } from '@joinery/transport/redirects'
import { ClientError, type Problem } from '../errors.ts'
import type { Fetch, FetchAnswer, Host } from '../host.ts'
import type { ClientLimits } from '../limits.ts'
import { isPermanent, Refusal, Unavailable } from './failure.ts'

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

export interface Transport {
  /** Throws `Unavailable`, `Refusal`; never anything else. */
  send(request: WireRequest): Promise<JsonObject>
  /** Ends what is under way and refuses what comes after, with `CLIENT_CLOSED`. */
  close(): void
}

export function createTransport(options: TransportOptions): Transport {
  const running = new Set<AbortController>()
  let closed = false
  return {
    async send(request) {
      if (closed) throw closedFailure()
      const abort = new AbortController()
      running.add(abort)
      const cancel = options.host.setTimer(options.limits.requestTimeoutMs, () => abort.abort())
      try {
        const { answer, text } = await exchange(options, request, abort.signal)
        return accept(options, answer, text)
      } catch (error) {
        if (error instanceof Unavailable || error instanceof Refusal) throw error
        if (closed) throw closedFailure()
        throw unreachable(error, abort.signal.aborted)
      } finally {
        cancel()
        running.delete(abort)
      }
    },
    close() {
      closed = true
      for (const abort of running) abort.abort()
    },
  }
}

async function exchange(
  { url, fetch, ...caller }: TransportOptions,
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

/** Reads an answer. Throws `Unavailable`, `Refusal`. */
export function accept(
  { host, limits }: Pick<TransportOptions, 'host' | 'limits'>,
  answer: FetchAnswer,
  text: string,
): JsonObject {
  const { status } = answer
  const retryAfterMs = parseRetryAfter(answer.headers.get('Retry-After'), host.nowMs())
  const json = text.length <= limits.answerBytesMax ? parseObject(text) : undefined
  if (status >= 200 && status < 300 && json !== undefined && isOurs(json)) return json
  const problem = status >= 400 && json !== undefined ? problemIn(json, status) : undefined
  if (problem !== undefined) {
    if (isPermanent(problem)) throw new Refusal(problem)
    const message = `${problem.code}: ${problem.detail ?? problem.title ?? 'later'}`
    throw new Unavailable(new ClientError('CLIENT_OFFLINE', message, { problem }), { retryAfterMs, answered: true })
  }
  // A proxy, a captive portal, another server: whatever it said, it was not about our request. Browsers show the status of a redirect as 0.
  const what =
    status < 400 && (status === 0 || status >= 300)
      ? 'a redirect that writes do not follow: use the URL it leads to'
      : `status ${status} without an answer or problem document of Joinery`
  const reason = new ClientError('CLIENT_BAD_ANSWER', what)
  throw new Unavailable(reason, { retryAfterMs, answered: false })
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

export function unreachable(cause: unknown, timedOut: boolean): Unavailable {
  const message = timedOut ? 'the server did not answer in time' : 'the server cannot be reached'
  return new Unavailable(new ClientError('CLIENT_OFFLINE', message, { cause }), { answered: false })
}

function closedFailure(): Unavailable {
  return new Unavailable(new ClientError('CLIENT_CLOSED', 'the client was closed'), { answered: false })
}
