/** `joinery docs ls|get|diff|tail`: reads documents from a running server over its HTTP API. */

import type { DocumentState, LogAnswer, LoggedOperation } from '@joinery/server'
import type { Environment } from '../../process/environment.ts'
import { printLine } from '../../process/output.ts'
import { printable } from '../../process/printable.ts'
import { type HostApi, pagesOf } from '../../remote/host-api.ts'
import { serverApi, type TenantOptions } from '../../remote/server-api.ts'

/** Long-poll timeout. The server responds within 30 s, so this much silence means the connection is lost. */
const POLL_MS_MAX = 60_000

/** Lists the documents whose ids start with a prefix. */
export async function listDocuments(prefix: string, options: TenantOptions, { stdout }: Environment): Promise<void> {
  const query = { prefix, limit: '1000' }
  for await (const { documents } of pagesOf<{ documents: DocumentState[] }>(apiOf(options), '/v1/docs', query)) {
    for (const document of documents) {
      const { id, type, version } = document
      printLine(stdout, options.json ? document : `${version}\t${type}\t${escaped(id)}`)
    }
  }
}

/** Prints the value of a document. */
export async function getDocument(id: string, options: TenantOptions, { stdout }: Environment): Promise<void> {
  const document = await apiOf(options).get<{ value: unknown }>(pathOf(id))
  printLine(stdout, options.json ? document : `${JSON.stringify(document.value, undefined, 2)}`)
}

/** Prints the operations between two versions of a document. */
export async function diffDocument(
  id: string,
  { from, to }: { readonly from: number; readonly to: number },
  options: TenantOptions,
  { stdout }: Environment,
): Promise<void> {
  for (let since: number | undefined = from; since !== undefined && since < to;) {
    const page: LogAnswer = await apiOf(options).get(`${pathOf(id)}/ops?since=${since}&limit=1000`)
    for (const logged of page.ops) if (logged.version <= to) printLine(stdout, lineOf(logged, options))
    since = page.next
  }
}

/** Prints the operations on a document as they happen, until a signal arrives or the server stops. */
export async function tailDocument(id: string, options: TenantOptions, environment: Environment): Promise<void> {
  const stopping = new AbortController()
  environment.onSignal(() => stopping.abort())
  let { version } = await apiOf(options).get<DocumentState>(pathOf(id))
  environment.stderr.write(`${escaped(id)} is at version ${version}; waiting for changes\n`)
  while (!stopping.signal.aborted) {
    try {
      const target = `${pathOf(id)}/ops?since=${version}&limit=1000&wait=30`
      const signal = AbortSignal.any([stopping.signal, AbortSignal.timeout(POLL_MS_MAX)])
      const page = await apiOf(options).get<LogAnswer>(target, {}, { signal })
      for (const logged of page.ops) printLine(environment.stdout, lineOf(logged, options))
      version = page.ops.at(-1)?.version ?? version
    } catch (error) {
      if (!stopping.signal.aborted) throw error
    }
  }
}

function lineOf(logged: LoggedOperation, { json }: TenantOptions): string | object {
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

function apiOf(options: TenantOptions): HostApi {
  return serverApi(options, 'joinery-docs', `no server answers at ${options.url}`)
}
