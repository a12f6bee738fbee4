/** The endpoints for nodes, and for the state of the cluster as a whole. */
import { z } from '@hono/zod-openapi'
import {
  addJsonEndpoint,
  addWatchEndpoint,
  editOptions,
  flag,
  incompleteField,
  sendReset,
  type Tell,
  writeQuery,
} from '@joinery/http'
import type { GatheredCluster, RecordEvent } from '../gathering/types.ts'
import { requireFound } from '../require-found.ts'
import { type ClusterEndpoints, gathered, vmReadErrors } from './endpoints.ts'
import { conflict, done, node, nodeBody } from './schemas.ts'

export function addNodeRoutes(to: ClusterEndpoints): void {
  addNodes(to)
  addOperations(to)
  addWatchEndpoint(to, {
    path: '/v1/watch',
    operationId: 'watch',
    events:
      '`vm`, `node`, `resource` and `conflict` events carry the current record; `gone` names a removed one. After `incomplete`, some machines are missing until the next `reset`.',
    watch: (send) =>
      gathered(to).watch({ event: (event) => sendEvent(event, send), reset: (gaps) => sendReset(send, gaps) }),
  })
}

function sendEvent(event: RecordEvent, send: Tell): void {
  if (event.type === 'conflict') send('conflict', event.conflict)
  else {
    const record = event.type === 'vm' ? event.vm : event.type === 'node' ? event.node : event.resource
    if (record === undefined) send('gone', { kind: event.type, id: event.id })
    else send(event.type, record)
  }
}

/** Nodes stay readable while owners are down. Only their number of machines is incomplete then. */
async function readNode(cluster: GatheredCluster, id: string): Promise<object> {
  const { nodes, ...gaps } = await cluster.listNodes({ partial: true })
  const found = nodes.find((each) => each.id === id)
  return { ...requireFound('node', id, found), ...gaps }
}

function addNodes(to: ClusterEndpoints): void {
  const { cluster } = to
  addJsonEndpoint(to, 'GET /v1/nodes', {
    operationId: 'listNodes',
    summary: 'List nodes',
    description: 'All nodes that are registered or send heartbeats, each with its last heartbeat.',
    returns: z.strictObject({ nodes: z.array(node), ...incompleteField }).openapi('NodeList'),
    handle: (input) => gathered(to, input).listNodes({ partial: true }),
  })
  addJsonEndpoint(to, 'GET /v1/nodes/{node}', {
    operationId: 'getNode',
    summary: 'Read a node',
    description: 'Returns the declared fields and the last heartbeat of the node.',
    returns: node,
    errors: ['CLUSTER_NODE_UNKNOWN'],
    handle: (input) => readNode(gathered(to, input), input.params.node),
  })
  addJsonEndpoint(to, 'PUT /v1/nodes/{node}', {
    operationId: 'updateNode',
    summary: 'Register a node or update its declared fields',
    description: 'The declared fields are region, status and endpoint. Each node reports its own usage.',
    query: writeQuery,
    body: nodeBody,
    returns: node,
    errors: ['CLUSTER_FIELD_INVALID', 'STORE_UNAVAILABLE'],
    async handle({ params, body, query, ...input }) {
      await cluster.updateNode(params.node, body, editOptions(query))
      return await readNode(gathered(to, input), params.node)
    },
  })
  addJsonEndpoint(to, 'DELETE /v1/nodes/{node}', {
    operationId: 'removeNode',
    summary: 'Remove the declared fields of a node',
    description: 'Assignments to the node remain. A running node reappears with its next heartbeat.',
    query: writeQuery,
    returns: done,
    errors: ['CLUSTER_NODE_UNKNOWN'],
    async handle({ params, query }) {
      await cluster.removeNode(params.node, editOptions(query))
      return {}
    },
  })
}

function addOperations(to: ClusterEndpoints): void {
  const { cluster } = to
  addJsonEndpoint(to, 'GET /v1/conflicts', {
    operationId: 'listConflicts',
    summary: 'List fields with concurrent writes',
    description: 'All nodes choose the same winner. A conflict is listed until the field is written again.',
    query: z.strictObject({ partial: flag }),
    returns: z.strictObject({ conflicts: z.array(conflict), ...incompleteField }).openapi('ConflictList'),
    errors: vmReadErrors,
    handle: (input) => gathered(to, input).conflicts(input.query),
  })
  addJsonEndpoint(to, 'GET /v1/stats', {
    operationId: 'stats',
    summary: 'Read statistics',
    description: 'Gossip, anti-entropy and peers as seen by this node, and the number of records.',
    returns: z.looseObject(incompleteField).openapi('Stats'),
    handle: (input) => gathered(to, input).stats({ partial: true }),
  })
  addJsonEndpoint(to, 'POST /v1/drill', {
    operationId: 'drill',
    summary: 'Isolate this node from the others, or reconnect it',
    description:
      'For failure drills: an isolated node neither sends nor receives messages, but still serves reads and writes.',
    body: z.strictObject({ isolated: z.boolean() }),
    returns: done,
    handle({ body }) {
      cluster.isolate(body.isolated)
      return {}
    },
  })
  addJsonEndpoint(to, 'POST /v1/join', {
    operationId: 'join',
    summary: 'Connect to another node of the cluster',
    description: 'This node discovers all other nodes through it. Responds before the connection is established.',
    body: z.strictObject({ address: z.string() }),
    returns: done,
    handle({ body }) {
      cluster.join(body.address)
      return {}
    },
  })
}
