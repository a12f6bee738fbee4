/** The endpoints for resources, credits and counters. */
import { z } from '@hono/zod-openapi'
import { addJsonEndpoint, editOptions, writeQuery } from '@joinery/http'
import { requireFound } from '../require-found.ts'
import { type ClusterEndpoints, writeErrors } from './endpoints.ts'
import { creditList, credits, done, namedValues, resource } from './schemas.ts'

export function addResourceRoutes(to: ClusterEndpoints): void {
  addResources(to)
  addCredits(to)
  addCounters(to)
}

function addResources(to: ClusterEndpoints): void {
  const { cluster } = to
  addJsonEndpoint(to, 'GET /v1/resources', {
    operationId: 'listResources',
    summary: 'List resources',
    description: 'A resource is anything that the cluster shares, such as a network, pool or licence.',
    returns: z.strictObject({ resources: z.array(resource) }).openapi('ResourceList'),
    handle: () => ({ resources: cluster.listResources() }),
  })
  addJsonEndpoint(to, 'GET /v1/resources/{resource}', {
    operationId: 'getResource',
    summary: 'Read a resource',
    description: 'Returns the current fields of the resource.',
    returns: resource,
    errors: ['CLUSTER_RESOURCE_UNKNOWN'],
    handle: ({ params }) => requireFound('resource', params.resource, cluster.getResource(params.resource)),
  })
  addJsonEndpoint(to, 'PUT /v1/resources/{resource}', {
    operationId: 'updateResource',
    summary: 'Create a resource or update some of its fields',
    description: 'Fields are merged individually. If a field is written concurrently, the latest write wins.',
    query: writeQuery,
    body: namedValues.openapi('ResourceFields', {
      description: 'Omitted fields keep their values; null removes a field.',
      example: { kind: 'network', cidr: '10.0.0.0/16' },
    }),
    returns: resource,
    errors: writeErrors,
    handle: ({ params, body, query }) => cluster.updateResource(params.resource, body, editOptions(query)),
  })
  addJsonEndpoint(to, 'DELETE /v1/resources/{resource}', {
    operationId: 'removeResource',
    summary: 'Remove a resource',
    description: 'Its credits are kept, as are any fields that another node writes concurrently.',
    query: writeQuery,
    returns: done,
    errors: ['CLUSTER_RESOURCE_UNKNOWN'],
    async handle({ params, query }) {
      await cluster.removeResource(params.resource, editOptions(query))
      return {}
    },
  })
}

const amount = z.number().int().min(1)

function addCredits(to: ClusterEndpoints): void {
  const { cluster } = to
  addJsonEndpoint(to, 'GET /v1/credits', {
    operationId: 'listCredits',
    summary: 'Read all credits',
    description: 'Returns, for each resource, the credits available in the cluster and those held by this node.',
    returns: creditList,
    handle: async () => ({ credits: await cluster.credits() }),
  })
  addJsonEndpoint(to, 'POST /v1/credits/{resource}', {
    operationId: 'changeCredits',
    summary: 'Add, take or transfer credits',
    description:
      'Credits are held by the node that adds them. A node can take only credits that it holds, so the total never falls below zero.',
    query: writeQuery,
    body: z.discriminatedUnion('type', [
      z.strictObject({ type: z.enum(['add', 'take']), amount }),
      z.strictObject({ type: z.literal('transfer'), amount, to: z.string() }),
    ]),
    returns: credits,
    errors: ['CLUSTER_CREDITS_INSUFFICIENT', 'CLUSTER_NODE_SILENT', 'CLUSTER_FIELD_INVALID', 'STORE_UNAVAILABLE'],
    handle({ params: { resource }, body, query }) {
      const options = editOptions(query)
      if (body.type === 'transfer') return cluster.transferCredits(resource, body.to, body.amount, options)
      if (body.type === 'add') return cluster.addCredits(resource, body.amount, options)
      return cluster.takeCredits(resource, body.amount, options)
    },
  })
  addJsonEndpoint(to, 'POST /v1/reclaim', {
    operationId: 'reclaimCredits',
    summary: 'Reclaim the credits held by the previous store of this node',
    description:
      'A store that was restored, copied or moved does not hold the credits of the previous one. Reclaim them only if the previous store is permanently gone; otherwise both could spend them.',
    body: z.strictObject({ storeBefore: z.literal('gone') }),
    returns: creditList,
    errors: ['CLUSTER_NODES_UNMET', 'CLUSTER_CREDITS_SIGNED', 'STORE_UNAVAILABLE'],
    handle: async () => ({ credits: await cluster.reclaimCredits() }),
  })
}

function addCounters(to: ClusterEndpoints): void {
  const { cluster } = to
  addJsonEndpoint(to, 'GET /v1/counters', {
    operationId: 'listCounters',
    summary: 'Read all counters',
    description: 'Each value is the sum of all increments known to this node.',
    returns: z.strictObject({ counters: z.record(z.string(), z.number().int()) }).openapi('CounterList'),
    handle: async () => ({ counters: Object.fromEntries(await cluster.counters()) }),
  })
  addJsonEndpoint(to, 'POST /v1/counters/{counter}', {
    operationId: 'addToCounter',
    summary: 'Add to a counter',
    description: 'Creates the counter if it does not exist. `by` may be negative.',
    query: writeQuery,
    body: z.strictObject({ by: z.number().int() }),
    returns: z.strictObject({ counter: z.string(), value: z.number().int() }).openapi('Counter'),
    errors: ['CLUSTER_FIELD_INVALID', 'STORE_UNAVAILABLE'],
    async handle({ params: { counter }, body, query }) {
      return { counter, value: await cluster.addToCounter(counter, body.by, editOptions(query)) }
    },
  })
}
