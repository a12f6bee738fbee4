/** Client of the control socket, used by commands to query and control a running node. */
import { askControl, type ControlCall, ControlVersionError, readText } from '@joinery/control'
import type { JsonValue } from '@joinery/core'
import type { Operation } from '@joinery/sync'
import type { CollectionStatus, Listing, PlacementChange, PlacementPlan, StopCheck } from '@joinery/sync/placement'
import { NodeError, NodeRefusal } from '../errors.ts'
import type { NodePlacementStatus } from '../placement/types.ts'
import type { RosterStatus } from '../roster/types.ts'
import type { NodeStatus } from '../types.ts'
import { controlLimits } from './limits.ts'

/** Methods reject with `NodeRefusal` if the node refuses, or `NODE_NOT_RUNNING` if it does not respond. */
export interface NodeControlClient {
  /** Returns the node's identity, peers, replication state, placement and number of documents. */
  status(): Promise<
    NodeStatus & {
      readonly placement?: NodePlacementStatus
      readonly collection?: CollectionStatus
      readonly documents: number
    }
  >
  /** Returns the metrics in the Prometheus text format. */
  metrics(): Promise<string>
  /** Returns the names of the node's documents. */
  documents(): Promise<readonly string[]>
  /** Returns the content of a document as JSON. */
  get(document: string): Promise<JsonValue>
  /** Applies operations and returns the number of changes: 1, or 0 if the operations had no effect. */
  set(
    document: string,
    operations: readonly Operation[],
    options?: { readonly replicated?: boolean },
  ): Promise<{ readonly changes: number }>
  /** Deletes a document. The deletion is replicated to the other nodes. */
  delete(document: string): Promise<void>
  /** Makes the node connect to the peer at `address`. */
  join(address: string): Promise<void>
  /** Makes the node hand over its data (unless forced), announce that it is leaving permanently, and stop. */
  leave(options?: { readonly force?: boolean }): Promise<void>
}

type Method = NonNullable<ControlCall['method']>

/** Creates a client for the socket at `path`. Does not connect until a method is called. */
export function nodeControlClient(path: string): NodeControlClient {
  const at = (document: string): string => `/docs/${encodeURIComponent(document)}`
  const ask = async (method: Method, place: string, body?: unknown): Promise<unknown> =>
    JSON.parse(await send(path, method, place, body))
  return {
    status: async () => (await ask('GET', '/status')) as NodeStatus & { documents: number },
    metrics: () => send(path, 'GET', '/metrics'),
    documents: async () => (await ask('GET', '/docs')) as string[],
    get: async (document) => (await ask('GET', at(document))) as JsonValue,
    async set(document, operations, { replicated = false } = {}) {
      const place = `${at(document)}${replicated ? '?ack=replicated' : ''}`
      return (await ask('POST', place, operations)) as { changes: number }
    },
    delete: async (document) => void (await ask('DELETE', at(document))),
    join: async (address) => void (await ask('POST', '/join', address)),
    leave: async ({ force = false } = {}) => void (await ask('POST', `/leave${force ? '?force=true' : ''}`)),
  }
}

/** Requests that concern the whole cluster. They fail like those of `NodeControlClient`. */
export interface PlacementControlClient {
  /** Changes a rule, or retires or declares a node. Returns the plan. */
  change(change: PlacementChange): Promise<PlacementPlan>
  /** Returns what a change would do. */
  plan(change: PlacementChange): Promise<PlacementPlan>
  /** Returns the nodes that should store a document: all members if no rule applies. */
  owners(document: string): Promise<readonly string[]>
  /** Lists the documents of all nodes. */
  list(): Promise<Listing>
}

/** Creates a placement client for the socket at `path`. */
export function placementControlClient(path: string): PlacementControlClient {
  return {
    change: async (change) => JSON.parse(await send(path, 'POST', '/placement', change)),
    plan: async (change) => JSON.parse(await send(path, 'POST', '/plan', change)),
    owners: async (document) => JSON.parse(await send(path, 'GET', `/owners/${encodeURIComponent(document)}`)),
    list: async () => JSON.parse(await send(path, 'GET', '/docs?scope=cluster')),
  }
}

/** Requests that concern the roster. They fail like those of `NodeControlClient`. */
export interface RosterControlClient {
  /** Returns the roster. */
  status(): Promise<RosterStatus>
  /** Removes a node that will not return. */
  forget(node: string): Promise<void>
  /** Stops reporting the shards that were lost with the node's former store. */
  acceptLoss(): Promise<void>
  /** Asks whether the node can be stopped without making data unavailable or outdated. */
  checkStop(): Promise<StopCheck>
  /** Lets a fenced node replicate again with the data that it has. */
  rejoin(): Promise<void>
}

/** Creates a roster client for the socket at `path`. */
export function rosterControlClient(path: string): RosterControlClient {
  return {
    status: async () => JSON.parse(await send(path, 'GET', '/roster')),
    forget: async (node) => void (await send(path, 'DELETE', `/roster/${encodeURIComponent(node)}`)),
    checkStop: async () => JSON.parse(await send(path, 'GET', '/may-stop')),
    acceptLoss: async () => void (await send(path, 'POST', '/accept-loss')),
    rejoin: async () => void (await send(path, 'POST', '/rejoin')),
  }
}

/** Reads and writes with consistency tokens. */
export interface TokenControlClient {
  /** Waits for a token, and returns the content of a document as JSON. */
  get(document: string, after: string): Promise<JsonValue>
  /** Waits for `after`, applies operations, and returns a token. */
  set(
    document: string,
    operations: readonly Operation[],
    options: { readonly replicated: boolean; readonly after?: string | undefined },
  ): Promise<string>
}

/** Creates a token client for the socket at `path`. */
export function tokenControlClient(path: string): TokenControlClient {
  const at = (document: string, query: Record<string, string>): string =>
    `/tokens/${encodeURIComponent(document)}?${new URLSearchParams(query)}`
  return {
    get: async (document, after) => JSON.parse(await send(path, 'GET', at(document, { after }))).value,
    async set(document, operations, { replicated, after }) {
      const query = { ...(replicated && { ack: 'replicated' }), ...(after !== undefined && { after }) }
      return JSON.parse(await send(path, 'POST', at(document, query), operations))
    },
  }
}

async function send(socketPath: string, method: Method, path: string, body?: unknown): Promise<string> {
  const { answerMsMax, answerBytesMax } = controlLimits
  // A handover takes as long as its data requires. The node gives up if it stalls.
  const silenceMsMax = path === '/leave' ? 0 : answerMsMax
  try {
    const answer = await askControl(socketPath, { method, path, body, silenceMsMax })
    const text = await readText(answer, answerBytesMax)
    if (answer.statusCode === 200) return text
    throw refusal(text)
  } catch (cause) {
    if (cause instanceof NodeRefusal || cause instanceof NodeError || cause instanceof ControlVersionError) throw cause
    throw new NodeError('NODE_NOT_RUNNING', `no node is responding at ${socketPath}`, { cause })
  }
}

function refusal(text: string): Error {
  try {
    const { code, message } = JSON.parse(text) as { readonly code: string; readonly message: string }
    return new NodeRefusal(code, message)
  } catch (cause) {
    return new NodeError('NODE_NOT_RUNNING', 'the process on the control socket is not a Joinery node', { cause })
  }
}
