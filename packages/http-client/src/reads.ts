/** Read requests. They are retried only a few times, because the caller is waiting. */
import type { ClientError } from './errors.ts'
import { readLogPage, readPage, readValue } from './http/answers.ts'
import { Refusal, toClientError, Unavailable } from './http/failure.ts'
import { retryWaitMs } from './http/retry-after.ts'
import type { JsonObject, Transport, WireRequest } from './http/transport.ts'
import { learn, learnDeleted } from './outbox/learn.ts'
import type { Outbox } from './outbox/outbox.ts'
import { continueFrom, RESETS } from './outbox/settle.ts'
import { oldestNeeded } from './outbox/since.ts'
import type { DocumentValue, HttpClient, LoggedOperation, LogPage } from './types.ts'
import { viewJson } from './view/document-view.ts'

export interface ReadsOptions {
  readonly outbox: Outbox
  readonly transport: Transport
  readonly contact: (online: boolean, error: ClientError | undefined) => void
  /** Aborted when the client closes. */
  readonly closing: AbortSignal
}

export type Reads = Pick<HttpClient, 'get' | 'list' | 'log' | 'pull'>

export function createReads(options: ReadsOptions): Reads {
  const { outbox } = options
  const { pageSizeDefault } = outbox.limits
  const fetchValue = async (id: string): Promise<DocumentValue> => {
    try {
      const path = `${pathOf(id)}?ids=true`
      return await request(options, { method: 'GET', path, holdsFrom: oldestNeeded(outbox, id) }, readValue)
    } catch (error) {
      await noteGone(outbox, id, error)
      throw toClientError(error)
    }
  }
  return {
    get: async (id) => {
      const now = await fetchValue(id)
      await keep(outbox, now)
      return now
    },
    list: async ({ prefix, cursor, limit = pageSizeDefault } = {}) =>
      read(options, `/docs?${queryOf({ prefix, cursor, limit })}`, readPage).catch(rethrowRefused),
    log: async (id, { since = 0, limit = pageSizeDefault } = {}) =>
      read(options, `${pathOf(id)}/ops?${queryOf({ since, limit })}`, readLogPage).catch(rethrowRefused),
    pull: async (id) => {
      const now = await fetchValue(id)
      const news = await newsSince(options, now, outbox.record(id)?.told)
      await keep(outbox, now)
      const view = outbox.view(id)
      return { ...now, ...news, view: !view ? null : viewJson(view) }
    },
  }
}

async function keep(outbox: Outbox, now: DocumentValue): Promise<void> {
  // Skip caching: the value may already include the in-flight request, which the view would then apply twice.
  if (outbox.seal?.id === now.id) return
  const record = outbox.record(now.id)
  learn(outbox, { state: now, value: now.value, ids: now.ids, own: record?.own, tells: true })
  if (!record) continueFrom(outbox, now)
  await outbox.commit()
}

/** Marks the cached document as deleted after a `GONE` error, so that it is no longer shown. */
async function noteGone(outbox: Outbox, id: string, error: unknown): Promise<void> {
  const known = outbox.record(id)
  if (!(error instanceof Refusal) || error.problem.code !== 'GONE' || !known) return
  learnDeleted(outbox, { id, type: known.type, ...known.base })
  await outbox.commit()
}

interface News {
  readonly ops: readonly LoggedOperation[]
  readonly truncated: boolean
  readonly reset?: string
}

/** Fetches other nodes' operations that are newer than `base`, up to the version recorded in `now`. */
async function newsSince(
  options: ReadsOptions,
  now: DocumentValue,
  base: { readonly version: number; readonly storeId: string; readonly incarnation: string } | undefined,
): Promise<News> {
  const { limits, meta } = options.outbox
  const scope = !base || base.version === 0 ? {} : { storeId: base.storeId, incarnation: base.incarnation }
  const ops: LoggedOperation[] = []
  let since: number | undefined = base?.version ?? 0
  try {
    while (since !== undefined && since < now.version) {
      const path = `${pathOf(now.id)}/ops?${queryOf({ since, limit: limits.pageSizeDefault, ...scope })}`
      const page: LogPage = await read(options, path, readLogPage)
      ops.push(...page.ops.filter(({ node, version }) => node !== meta.nodeId && version <= now.version))
      since = page.next
      if (ops.length >= limits.pullOpsMax) return { ops: ops.slice(0, limits.pullOpsMax), truncated: true }
    }
    return { ops, truncated: false }
  } catch (error) {
    if (error instanceof Refusal && RESETS.has(error.problem.code)) {
      // Omit `reset` on a first pull, which has no base version. The start of the log has merely been compacted.
      return { ops, truncated: true, ...(!base ? {} : { reset: error.problem.code }) }
    }
    throw toClientError(error)
  }
}

function read<A>(options: ReadsOptions, path: string, parse: (json: JsonObject) => A): Promise<A> {
  return request(options, { method: 'GET', path }, parse)
}

/** Sends a request that is safe to repeat. Throws `Refusal`, or `ClientError` if the server cannot be reached. */
export async function request<A>(options: ReadsOptions, sent: WireRequest, parse: (json: JsonObject) => A): Promise<A> {
  const { outbox, transport, contact, closing } = options
  for (let attempt = 1; ; attempt += 1) {
    try {
      const answer = parse(await transport.send(sent))
      contact(true, undefined)
      return answer
    } catch (error) {
      if (error instanceof Refusal) contact(true, undefined)
      if (!(error instanceof Unavailable)) throw error
      contact(error.answered, error.reason)
      if (attempt >= outbox.limits.readAttemptsMax || closing.aborted) throw error.reason
      await pause(outbox, retryWaitMs(attempt, error.retryAfterMs, outbox), closing)
    }
  }
}

function pause({ host }: Outbox, ms: number, closing: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      cancel()
      closing.removeEventListener('abort', end)
      resolve()
    }
    const cancel = host.setTimer(ms, end)
    closing.addEventListener('abort', end)
  })
}

export function rethrowRefused(error: unknown): never {
  throw toClientError(error)
}

export function pathOf(id: string): string {
  return `/docs/${encodeURIComponent(id)}`
}

export function queryOf(members: Readonly<Record<string, string | number | undefined>>): string {
  return Object.entries(members)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${encodeURIComponent(value as string | number)}`)
    .join('&')
}
