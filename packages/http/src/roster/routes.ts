/** What the APIs of nodes, clusters and catalogs say about their roster, and about data that has not arrived. */
import { isUnfit, type SyncState } from '@joinery/sync/replication'
import type { MiddlewareHandler } from 'hono'
import * as z from 'zod'
import type { HttpEnv } from '../context.ts'
import type { Endpoints } from '../endpoint.ts'
import { HttpError } from '../errors.ts'
import { addJsonEndpoint } from '../json-endpoint.ts'
import { SyncError } from './errors.ts'

/** Names the state of a node that may lack data, in its own responses and in those for which it has answered. */
export const SYNC_HEADER = 'X-Sync-State'
/** The number of nodes that have confirmed a write: 1, or 2 for at least two. */
export const COPIES_HEADER = 'X-Copies'

/** The roster of the node behind an API. */
export interface ServedRoster {
  /** The path of its routes. */
  readonly path: string
  /** Returns undefined while the node is not running. */
  readonly get: () => Roster | undefined
  /** The other paths that describe the node. They can be read even while it refuses requests for data. */
  readonly statusPaths: readonly string[]
  /** `withRemarks` of the node's package. */
  readonly withRemarks: (remarks: Remarks, work: () => Promise<void>) => Promise<void>
}

interface Remarks {
  isBehind: boolean
  copies?: number
}

interface Roster {
  readonly state: SyncState
  status(): object
  checkStop(): Promise<object>
  acceptLoss(): Promise<void>
  forget(node: string): Promise<void>
}

const NODE_BYTES_MAX = 128

const rosterSchema = z.object({
  state: z.enum(['synced', 'catching-up', 'standalone', 'never-synced', 'copies-lost', 'fenced']),
  nodes: z.array(z.looseObject({ node: z.string(), region: z.string(), address: z.string(), isUp: z.boolean() })),
})

/** Returns the state for `/readyz`, unless it is `synced`. Throws `NOT_SYNCED` if the node refuses requests. */
export function fitStateOf(served: ServedRoster): SyncState | undefined {
  const state = served.get()?.state
  if (state !== undefined && isUnfit(state)) throw new SyncError('NOT_SYNCED', `the state of the node is ${state}`)
  return state === 'synced' ? undefined : state
}

/** Refuses requests to a node that lacks its cluster's data, and adds the headers that qualify a response. */
export function syncGuard(served: ServedRoster): MiddlewareHandler<HttpEnv> {
  const statusPaths = new Set([served.path, `${served.path}/may-stop`, ...served.statusPaths])
  return async (c, next) => {
    const state = served.get()?.state ?? 'synced'
    if (state !== 'synced' && state !== 'standalone') c.header(SYNC_HEADER, state)
    if (c.req.method !== 'GET' || !statusPaths.has(c.req.path)) fitStateOf(served)
    const remarks: Remarks = { isBehind: false }
    await served.withRemarks(remarks, next)
    if (remarks.isBehind && !isUnfit(state)) c.header(SYNC_HEADER, 'catching-up')
    if (remarks.copies !== undefined) c.header(COPIES_HEADER, `${remarks.copies}`)
  }
}

export function addRoster<Code extends string>(to: Endpoints<Code>, served: ServedRoster): void {
  const running = (): Roster => {
    const roster = served.get()
    if (roster === undefined) throw new HttpError('SHUTTING_DOWN', 'the node is not running')
    return roster
  }
  addJsonEndpoint(to, `GET ${served.path}`, {
    operationId: 'getRoster',
    summary: 'List the nodes of the cluster, running or not',
    description: `Unless \`state\` is \`synced\` or \`standalone\`, all responses have it in ${SYNC_HEADER}.`,
    returns: rosterSchema,
    handle: () => running().status(),
  })
  addJsonEndpoint(to, `GET ${served.path}/may-stop`, {
    operationId: 'checkStop',
    summary: 'Check whether this node may be stopped now',
    description:
      '`shards` counts its shards of which no other node has a current copy, and `nodes` names their owners.',
    returns: z.object({ mayStop: z.boolean(), shards: z.number().int(), nodes: z.array(z.string()) }),
    handle: () => running().checkStop(),
  })
  addJsonEndpoint(to, `POST ${served.path}/accept-loss`, {
    operationId: 'acceptLoss',
    summary: 'Stop reporting the shards that were lost with the former store of this node',
    description: 'Lists then count as complete again, although they lack the data of those shards.',
    returns: rosterSchema,
    async handle() {
      await running().acceptLoss()
      return running().status()
    },
  })
  const member = { name: 'the name of the node', bytesMax: NODE_BYTES_MAX, about: 'Name of a node, percent-encoded.' }
  addJsonEndpoint({ ...to, parameters: { member } }, `DELETE ${served.path}/{member}`, {
    operationId: 'forgetNode',
    summary: 'Forget a node that will not return',
    description: 'No node dials it any more. It is added again if it connects.',
    returns: rosterSchema,
    async handle({ params }) {
      await running()
        .forget(params.member)
        .catch((cause: Error & { readonly code?: string }) => {
          throw cause.code === 'NODE_REQUEST_INVALID'
            ? new HttpError('ID_INVALID', cause.message, { cause, words: UNSUITABLE })
            : cause
        })
      return running().status()
    },
  })
}

const UNSUITABLE = { title: 'The node cannot be forgotten', advice: 'Name a node of the roster that is not running.' }
