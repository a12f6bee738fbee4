/** A client for the HTTP API of a running host: a sync server, a catalog node or a cluster node. */
import type { MaybeIncomplete } from '@joinery/node'
import { followRedirects } from '@joinery/transport/redirects'
import { UsageError } from '../failures/failure.ts'
import { gapText } from '../nodes/roster.ts'
import { type Output, printLine } from '../process/output.ts'
import { printable } from '../process/printable.ts'

export interface HostTarget {
  readonly url: string
  readonly key: string | undefined
  /** Advice to show if the host is unreachable. */
  readonly advice: string
  /** Receives a warning if the host is a node that lacks the data of its cluster. */
  readonly warnings?: Output
}

/** The options of a command that queries a host. */
export interface QueryOptions extends HostTarget {
  /** Print JSON instead of text. */
  readonly json: boolean
}

type Headers = Readonly<Record<string, string>>
type Query = Readonly<Record<string, string | boolean | undefined>>

export interface HostApi {
  get<T>(path: string, query?: Query, parts?: RequestParts): Promise<T>
  send<T>(method: 'PUT' | 'POST' | 'DELETE', path: string, body?: object, headers?: Headers): Promise<T>
  /**
   * Yields Server-Sent Events until the signal aborts. Throws if the host ends the stream or is silent for `silentMs`
   * (default 40 s; hosts send a keep-alive comment every 15 s).
   */
  events(path: string, signal: AbortSignal, silentMs?: number): AsyncIterable<HostEvent>
}

export interface HostEvent {
  readonly event: string
  readonly data: string
}

/** An error response from a Joinery HTTP API. */
export class HostRefusal extends Error {
  override readonly name = 'HostRefusal'
  readonly code: string
  readonly advice: string

  constructor({ code, detail, advice }: { readonly code: string; readonly detail: string; readonly advice: string }) {
    super(detail)
    this.code = code
    this.advice = advice
  }
}

interface RequestParts {
  readonly body?: object
  readonly signal?: AbortSignal
  readonly headers?: Headers
}

interface HostSettings {
  /** Sent with every request. */
  readonly headers?: Headers
  /** The error message if the host cannot be reached. */
  readonly unreachable?: string | undefined
  /** Aborts all requests that have no signal of their own. */
  readonly signal?: AbortSignal
  /** Fail instead of warning if the answer of a node may be outdated. */
  readonly mustBeCurrent?: boolean
  readonly mapRefusal?: (refusal: HostRefusal) => Error
}

const CREDENTIALS = /^(authorization|x-api-key)$/i

const doubtedOrigins = new Set<string>()

export function hostApi({ url, key, advice, warnings }: HostTarget, settings: HostSettings = {}): HostApi {
  if (!URL.canParse(url))
    throw new UsageError(`${JSON.stringify(url)} is not a URL`, 'Use a URL such as http://HOST:PORT.')
  const checkSync = syncCheck(warnings, settings)
  const checkShards = shardCheck(warnings)
  const request = async (
    method: string,
    target: URL,
    { body, signal, headers }: RequestParts = {},
  ): Promise<Response> => {
    const all = Object.entries({
      ...settings.headers,
      ...headers,
      ...(key !== undefined && { 'x-api-key': key }),
      ...(body !== undefined && { 'content-type': 'application/json' }),
    })
    const init = { method, body: body === undefined ? null : JSON.stringify(body), ...(signal && { signal }) }
    const response = await followRedirects(target.href, method, async (to, isTrusted) => {
      const sent = all.filter(([name]) => isTrusted || !CREDENTIALS.test(name))
      const answer = await reach(to, advice, { ...init, redirect: 'manual', headers: sent }, settings)
      if (answer.status !== 401 || sent.length === all.length) return answer
      throw new UsageError(
        `${target.origin} redirects to ${new URL(to).origin}, and credentials are not sent to another origin`,
        'If you trust that address, specify it instead.',
      )
    })
    checkSync(response, target)
    if (!response.ok) throw await refusalIn(response, advice, settings)
    return response
  }
  let mountPath: string | undefined
  const locate = async (path: string): Promise<URL> => {
    mountPath ??= await mountPathOf(url, (probe) => reach(probe, advice, {}, settings))
    return new URL(mountPath + path, url)
  }
  return {
    async get<T>(path: string, query: Query = {}, parts: RequestParts = {}) {
      const target = await locate(path)
      for (const [name, value] of Object.entries(query))
        if (value !== undefined) target.searchParams.set(name, `${value}`)
      const answer = await jsonIn<T & MaybeIncomplete>(await request('GET', target, parts), advice)
      checkShards(answer)
      return answer
    },
    async send(method, path, body, headers = {}) {
      const response = await request(method, await locate(path), { headers, ...(body !== undefined && { body }) })
      return jsonIn(response, advice, { mayBeEmpty: true })
    },
    async *events(path, signal, silentMs = 40_000) {
      const silence = new AbortController()
      const response = await request('GET', await locate(path), { signal: AbortSignal.any([signal, silence.signal]) })
      try {
        yield* eventsOf(watched(response.body as unknown as AsyncIterable<Uint8Array>, silence, silentMs))
      } catch (cause) {
        if (signal.aborted) throw cause
      }
      throw new UsageError(`${new URL(url).origin} stopped responding`, advice)
    },
  }
}

/** Returns a function that inspects each response, and warns at most once. */
function syncCheck(
  warnings: Output | undefined,
  { mustBeCurrent }: HostSettings,
): (response: Response, url: URL) => void {
  let hasWarned = false
  return ({ headers }, { origin }) => {
    const gap = gapText(headers.get('x-sync-state'))
    if (gap === undefined || hasWarned) return
    if (mustBeCurrent)
      throw new UsageError(`${origin} ${gap}`, 'Use another node, or wait until this one has caught up.')
    hasWarned = true
    if (warnings !== undefined) printLine(warnings, `Warning: ${origin} ${gap}`)
  }
}

/** Returns a function that warns once of a result that lacks shards. */
function shardCheck(warnings: Output | undefined): (answer: MaybeIncomplete) => void {
  let hasWarned = false
  return ({ incomplete }) => {
    if (warnings === undefined || incomplete?.nodes === undefined || hasWarned) return
    hasWarned = true
    const owners = printable(incomplete.nodes.join(', '))
    const cause = incomplete.isLost ? 'which were lost with the stores of' : 'whose owners did not respond:'
    printLine(warnings, `Warning: the result lacks shards (${incomplete.shards}), ${cause} ${owners}`)
  }
}

/**
 * Returns the server's mount path, taken from `url`. If the health check succeeds only at the root, warns and returns
 * an empty path, for compatibility with earlier releases that ignored the path.
 */
async function mountPathOf(url: string, get: (url: string) => Promise<Response>): Promise<string> {
  const { origin, pathname } = new URL(url)
  const path = pathname.replace(/\/+/g, '/').replace(/\/$/, '')
  if (path === '') return path
  const mounted = await get(`${origin}${path}/healthz`)
  if ((await isHealthy(mounted)) || mounted.status >= 500 || !(await isHealthy(await get(`${origin}/healthz`))))
    return path
  process.emitWarning(`no server answers at ${origin}${path}: using ${origin}`)
  return ''
}

async function isHealthy(response: Response): Promise<boolean> {
  return ((await bodyOf(response)) as { readonly status?: unknown } | undefined)?.status === 'ok'
}

/** Yields each page of a listing that is paginated by `cursor`. */
export async function* pagesOf<Page>(api: HostApi, path: string, query: Query = {}): AsyncIterable<Page> {
  let cursor: string | undefined
  do {
    const page: Page & { readonly cursor?: string } = await api.get(path, { ...query, cursor })
    yield page as Page
    cursor = page.cursor
  } while (cursor !== undefined)
}

/** Parses an error response. Gateways may also return JSON, so the problem `type` identifies Joinery's errors. */
async function refusalIn(
  response: Response,
  advice: string,
  { mapRefusal = (same) => same }: HostSettings,
): Promise<Error> {
  const problem = ((await bodyOf(response)) ?? {}) as HostRefusal & Record<'type' | 'detail', string>
  const { code, type } = problem
  return type === `urn:joinery:error:${code}` ? mapRefusal(new HostRefusal(problem)) : foreignAnswer(response, advice)
}

/** Parses a JSON response. Throws `UsageError` for anything else, such as a proxy's login page. */
async function jsonIn<T>(response: Response, advice: string, { mayBeEmpty = false } = {}): Promise<T> {
  const isJson = /^application\/json\b/.test(response.headers.get('content-type') ?? '')
  const answer = isJson ? await bodyOf(response) : undefined
  if (typeof answer !== 'object' || answer === null) throw foreignAnswer(response, advice)
  if (response.headers.has('x-request-id')) return answer as T
  // Every host sends `X-Request-ID`, but a proxy may strip it, so a missing header alone is not an error.
  if (!mayBeEmpty && Object.keys(answer).length === 0) throw foreignAnswer(response, advice)
  const { origin } = new URL(response.url)
  if (!doubtedOrigins.has(origin)) process.emitWarning(`${origin} may not be a Joinery server: it sent no X-Request-ID`)
  doubtedOrigins.add(origin)
  return answer as T
}

function bodyOf(response: Response): Promise<unknown> {
  return response.json().catch(() => {
    // Not valid JSON. Callers report this with the address and the status.
    return undefined
  })
}

function foreignAnswer({ url, status, statusText }: Response, advice: string): UsageError {
  const answer = `${status} ${statusText}`.trim()
  return new UsageError(`${new URL(url).origin} did not return a Joinery response: ${answer}`, advice)
}

async function reach(target: string, advice: string, init: RequestInit, settings: HostSettings): Promise<Response> {
  try {
    return await fetch(target, { signal: settings.signal ?? null, ...init })
  } catch (cause) {
    if ((cause as Error).name === 'AbortError') throw cause
    throw new UsageError(settings.unreachable ?? `no answer from ${new URL(target).origin}`, advice)
  }
}

/** Passes chunks through and aborts after `silentMs` without data, to detect silently dropped connections. */
async function* watched(
  chunks: AsyncIterable<Uint8Array>,
  silence: AbortController,
  silentMs: number,
): AsyncIterable<Uint8Array> {
  const timer = setTimeout(() => silence.abort(), silentMs)
  try {
    for await (const chunk of chunks) {
      timer.refresh()
      yield chunk
    }
  } finally {
    clearTimeout(timer)
  }
}

async function* eventsOf(chunks: AsyncIterable<Uint8Array>): AsyncIterable<HostEvent> {
  const decoder = new TextDecoder()
  let text = ''
  for await (const chunk of chunks) {
    text += decoder.decode(chunk, { stream: true })
    const frames = text.split('\n\n')
    text = frames.pop() as string
    for (const frame of frames) {
      const lines = new Map(frame.split('\n').map((line) => line.split(/: (.*)/s, 2) as [string, string]))
      const event = lines.get('event')
      if (event !== undefined) yield { event, data: lines.get('data') ?? '' }
    }
  }
}
