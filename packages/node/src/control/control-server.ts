/**
 * The operator API that a running node serves on its control socket.
 *
 *     GET /status · GET /metrics · GET /docs · GET, POST, DELETE /docs/NAME · POST /join · POST /leave
 *     POST /placement · POST /plan · GET /owners/NAME · GET, POST /tokens/NAME
 *     GET /roster · GET /may-stop · DELETE /roster/NAME · POST /accept-loss · POST /rejoin
 */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { type ControlSocket, listenForControl, readText } from '@joinery/control'
import { limits as coreLimits, type Doc } from '@joinery/core'
import { applyToDocument, documentValue, type Operation } from '@joinery/sync'
import { InexactNumberError, type JsonPath, parseExactJson } from '@joinery/sync/exact-json'
import { isUnfit } from '@joinery/sync/replication'
import type { Logger } from 'pino'
import { NodeError, NodeRefusal } from '../errors.ts'
import type { NodeMetrics } from '../metrics/metrics.ts'
import { placementHostOf, placementOf, tombstonesOf } from '../placement/registry.ts'
import { rosterOf } from '../roster/roster-host.ts'
import { nodeTokens } from '../tokens/node-tokens.ts'
import type { EditOptions, JoineryNode } from '../types.ts'
import { controlLimits } from './limits.ts'
import { changeIn } from './placement-requests.ts'

/** The dependencies of a node's control socket. */
export interface NodeControlOptions {
  /** The running node that commands act on. */
  readonly node: JoineryNode
  /** Supplies the metrics, in the Prometheus text format. */
  readonly metrics: Pick<NodeMetrics, 'text'>
  /** Receives the log entries. */
  readonly logger: Logger
  /** Returns Unix time in milliseconds. Used to validate operations that carry their own timestamp. */
  readonly wallMs: () => number
  /** Called on a request to leave the cluster, after the handover has finished or was skipped with `force`. */
  readonly onLeave: () => void
}

/** A listening socket through which commands control the running process. */
export type NodeControl = ControlSocket

/** Listens on the socket. The caller has exclusive use of the store, so any existing socket file must be stale. */
export function serveNodeControl(path: string, options: NodeControlOptions): Promise<NodeControl> {
  return listenForControl(path, {
    ...controlLimits,
    answer(request, response) {
      answer(request, options).then(
        ({ status, type, body }) => response.writeHead(status, { 'content-type': type }).end(body),
        (error: unknown) => fail(request, response, error, options.logger),
      )
    },
  })
}

interface Answer {
  readonly status: number
  readonly type: string
  readonly body: string
}

function json(value: unknown, status = 200): Answer {
  return { status, type: 'application/json', body: `${JSON.stringify(value)}\n` }
}

async function answer(request: IncomingMessage, options: NodeControlOptions): Promise<Answer> {
  const { method = 'GET', url = '/' } = request
  // Not parsed with `URL`, which would treat a document named `..` as the parent path.
  const [pathname = '', query] = url.split('?', 2)
  const searchParams = new URLSearchParams(query)
  const { node, metrics, onLeave } = options
  const [, place = '', ...rest] = pathname.split('/')
  const acknowledgement: EditOptions = searchParams.get('ack') === 'replicated' ? { acknowledge: 'replicated' } : {}
  const after = searchParams.get('after') ?? undefined
  if (place === 'docs' || place === 'tokens') requireSynced(node)
  switch (`${method} /${place}${rest.length > 0 ? '/' : ''}`) {
    case 'GET /status':
      return json({
        ...node.status(),
        documents: node.documents().length,
        placement: placementOf(node).status(),
        collection: tombstonesOf(node).status(),
      })
    case 'GET /metrics':
      return { status: 200, type: 'text/plain; version=0.0.4', body: await metrics.text() }
    case 'POST /join':
      node.join(String(await bodyOf(request)))
      return json({})
    case 'POST /leave':
      if (searchParams.get('force') !== 'true') await node.handOver(gone(request))
      onLeave()
      return json({})
    case 'POST /placement':
      return json(await placementHostOf(node).controls.change(changeIn(await bodyOf(request))))
    case 'POST /plan':
      return json(await placementHostOf(node).controls.rehearse(changeIn(await bodyOf(request))))
    case 'GET /roster':
      return json(rosterOf(node).status())
    case 'GET /may-stop':
      return json(await rosterOf(node).checkStop())
    case 'DELETE /roster/':
      await rosterOf(node).forget(nameIn(rest))
      return json({})
    case 'POST /accept-loss':
      await rosterOf(node).acceptLoss()
      return json({})
    case 'POST /rejoin':
      await tombstonesOf(node).rejoin()
      return json({})
    case 'GET /owners/':
      return json(placementOf(node).owners(nameIn(rest)) ?? membersOf(node))
    case 'GET /docs':
      return json(searchParams.get('scope') === 'cluster' ? await placementOf(node).list() : node.documents())
    case 'GET /docs/':
      return json(await node.read(nameIn(rest), (doc) => documentValue(doc, 'doc')))
    case 'DELETE /docs/':
      await node.delete(nameIn(rest))
      return json({})
    case 'POST /docs/':
      return json({ changes: (await node.edit(nameIn(rest), await editIn(request, options), acknowledgement)).length })
    case 'GET /tokens/':
      return json(await nodeTokens(node).read(nameIn(rest), (doc) => documentValue(doc, 'doc'), { after }))
    case 'POST /tokens/':
      return json(
        await nodeTokens(node).edit(nameIn(rest), await editIn(request, options), { ...acknowledgement, after }),
      )
    default:
      return json({ code: 'NODE_REQUEST_INVALID', message: 'unknown control socket endpoint' }, 404)
  }
}

function requireSynced(node: JoineryNode): void {
  const { state } = rosterOf(node)
  if (isUnfit(state)) throw new NodeRefusal('NOT_SYNCED', `the state of the node is ${state}`)
}

function membersOf(node: JoineryNode): string[] {
  const members = node.status().members.filter(({ state }) => state !== 'left')
  return members.map((member) => member.node).toSorted()
}

/** Returns a signal that aborts when the client disconnects, so an abandoned request has no later effect. */
function gone({ socket }: IncomingMessage): AbortSignal {
  const controller = new AbortController()
  socket.once('close', () => controller.abort())
  return controller.signal
}

/** Returns an edit that applies the operations in a request's body. */
async function editIn(request: IncomingMessage, { node, wallMs }: NodeControlOptions): Promise<(doc: Doc) => void> {
  const operations = await bodyOf(request)
  if (!Array.isArray(operations)) throw new NodeError('NODE_REQUEST_INVALID', 'expected an array of operations')
  const driftMsMax = coreLimits.clockDriftMsMax
  const context = { node: node.status().node, nowMicros: wallMs() * 1000, driftMsMax }
  return (doc) => {
    for (const operation of operations as Operation[]) applyToDocument(doc, 'doc', operation, context)
  }
}

function nameIn(steps: readonly string[]): string {
  try {
    return decodeURIComponent(steps.join('/'))
  } catch (cause) {
    throw new NodeError('NODE_DOCUMENT_INVALID', 'the document name has invalid percent-encoding', { cause })
  }
}

async function bodyOf(request: IncomingMessage): Promise<unknown> {
  const text = await readText(request, controlLimits.bodyBytesMax).catch((cause: Error) => {
    throw new NodeError('NODE_REQUEST_INVALID', cause.message, { cause })
  })
  try {
    return parseExactJson(text, isTimeOfWrite)
  } catch (cause) {
    if (cause instanceof InexactNumberError) throw new NodeError('NODE_REQUEST_INVALID', cause.message, { cause })
    throw new NodeError('NODE_REQUEST_INVALID', 'the request body is not valid JSON', { cause })
  }
}

/** Nanosecond timestamps exceed double precision. Rounding is allowed because only microseconds are kept. */
function isTimeOfWrite(path: JsonPath): boolean {
  return path.length === 2 && path[1] === 'ts_unix_ns'
}

/** Sends an error response. An error without a Joinery code is internal: it is logged and its message hidden. */
function fail(request: IncomingMessage, response: ServerResponse, error: unknown, logger: Logger): void {
  const { code, message } = error as { readonly code?: unknown; readonly message?: string }
  const isRefusal = typeof code === 'string' && /^(?!ERR_)[A-Z]+(_[A-Z]+)+$/.test(code)
  if (!isRefusal) {
    const members = { method: request.method, path: request.url?.split('?')[0], failure: (error as Error).name, code }
    logger.error(members, 'a request on the control socket failed')
  }
  const { status, body } = isRefusal
    ? json({ code, message }, code === 'NODE_DOCUMENT_MISSING' ? 404 : 400)
    : json({ code: 'NODE_FAILED', message: 'internal error: see the node log' }, 500)
  response.writeHead(status, { 'content-type': 'application/json' }).end(body)
}
