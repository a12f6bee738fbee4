/** `joinery docs ls|get|diff|tail`: reads documents from a running server over its HTTP API. */

import type { AccessOptions } from './access.ts'
import type { Environment } from './environment.ts'
import { UsageError } from './failure.ts'
import { HostRefusal, jsonIn, refusalIn } from './host-api.ts'
import { printLine } from './output.ts'
import { printable } from './printable.ts'

interface DocumentState {
  readonly id: string
  readonly type: string
  readonly version: number
}

interface LoggedOperation {
  readonly version: number
  readonly node: string
  readonly time: string
  readonly op: unknown
}

/** Long-poll timeout. The server responds within 30 s, so this much silence means the connection is lost. */
const POLL_MS_MAX = 60_000

/** Lists the documents whose ids start with a prefix. */
export async function listDocuments(prefix: string, options: AccessOptions, { stdout }: Environment): Promise<void> {
  let cursor: string | undefined
  do {
    const query = new URLSearchParams({ prefix, limit: '1000', ...(cursor === undefined ? {} : { cursor }) })
    const page = await ask<{ documents: DocumentState[]; cursor?: string }>(`/v1/docs?${query}`, options)
    for (const document of page.documents) {
      const { id, type, version } = document
      printLine(stdout, options.json ? document : `${version}\t${type}\t${escaped(id)}`)
    }
    cursor = page.cursor
  } while (cursor !== undefined)
}

/** Prints the value of a document. */
export async function getDocument(id: string, options: AccessOptions, { stdout }: Environment): Promise<void> {
  const document = await ask<{ value: unknown }>(pathOf(id), options)
  printLine(stdout, options.json ? document : `${JSON.stringify(document.value, undefined, 2)}`)
}

/** Prints the operations between two versions of a document. */
export async function diffDocument(
  id: string,
  { from, to }: { readonly from: number; readonly to: number },
  options: AccessOptions,
  { stdout }: Environment,
): Promise<void> {
  for (let since: number | undefined = from; since !== undefined && since < to; ) {
    const page: { ops: LoggedOperation[]; next?: number } = await ask(
      `${pathOf(id)}/ops?since=${since}&limit=1000`,
      options,
    )
    for (const logged of page.ops) if (logged.version <= to) printLine(stdout, lineOf(logged, options))
    since = page.next
  }
}

/** Prints the operations on a document as they happen, until a signal arrives or the server stops. */
export async function tailDocument(id: string, options: AccessOptions, environment: Environment): Promise<void> {
  const stopping = new AbortController()
  environment.onSignal(() => stopping.abort())
  let { version } = await ask<DocumentState>(pathOf(id), options)
  environment.stderr.write(`${escaped(id)} is at version ${version}; waiting for changes\n`)
  while (!stopping.signal.aborted) {
    try {
      const target = `${pathOf(id)}/ops?since=${version}&limit=1000&wait=30`
      const signal = AbortSignal.any([stopping.signal, AbortSignal.timeout(POLL_MS_MAX)])
      const page = await ask<{ ops: LoggedOperation[] }>(target, options, signal)
      for (const logged of page.ops) printLine(environment.stdout, lineOf(logged, options))
      version = page.ops.at(-1)?.version ?? version
    } catch (error) {
      if (!stopping.signal.aborted) throw error
    }
  }
}

function lineOf(logged: LoggedOperation, { json }: AccessOptions): string | object {
  const { version, node, time, op } = logged
  return json ? logged : `${version}\t${time}\t${escaped(node)}\t${JSON.stringify(op)}`
}

function pathOf(id: string): string {
  return `/v1/docs/${encodeURIComponent(id)}`
}

/** Escapes text like a JSON string, without the surrounding quotes. */
function escaped(text: string): string {
  return printable(JSON.stringify(text).slice(1, -1))
}

async function ask<A>(target: string, options: AccessOptions, signal?: AbortSignal): Promise<A> {
  const { url, tenant, key } = options
  const headers = {
    'X-Tenant-ID': Buffer.from(tenant).toString('latin1'),
    'X-Node-ID': 'joinery-docs',
    ...(key === undefined ? {} : { 'X-API-Key': key }),
  }
  const advice = 'Start a server with joinery serve, or point to a running one with --url.'
  let answer: Response
  try {
    answer = await fetch(new URL(target, url), { headers, ...(signal === undefined ? {} : { signal }) })
  } catch (cause) {
    if (signal?.aborted && signal.reason?.name !== 'TimeoutError') throw cause
    throw new UsageError(`no server answers at ${url}`, advice)
  }
  if (answer.ok) return jsonIn(answer, advice)
  const refusal = await refusalIn(answer, advice)
  throw refusal instanceof HostRefusal
    ? new UsageError(`${refusal.message} (${refusal.code})`, refusal.advice)
    : refusal
}
