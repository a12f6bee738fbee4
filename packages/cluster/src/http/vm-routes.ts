/** The endpoints for virtual machines and their assignments. */

import { z } from '@hono/zod-openapi'
import { addJsonEndpoint, editOptions, flag, incompleteField, pageLimit, writeQuery } from '@joinery/http'
import { requireFound } from '../require-found.ts'
import { type ClusterEndpoints, gathered, vmReadErrors, vmWriteErrors } from './endpoints.ts'
import { done, tagsBody, vm, vmBody, write } from './schemas.ts'

export function addVmRoutes(to: ClusterEndpoints): void {
  addReads(to)
  addWrites(to)
  addTags(to)
  addAssignments(to)
}

const text = z.string().optional()

function addReads(to: ClusterEndpoints): void {
  const { pageSizeMax, pageSizeDefault } = to.cluster.limits
  addJsonEndpoint(to, 'GET /v1/vms', {
    operationId: 'listVms',
    summary: 'List virtual machines',
    description: 'Sorted by id, ascending. To get the next page, send `next` as `after`.',
    query: z.strictObject({
      region: text,
      status: text,
      node: text,
      tag: text.openapi({ description: 'One tag that the machines must have.' }),
      prefix: text,
      natural: flag,
      after: text,
      partial: flag,
      limit: pageLimit(pageSizeMax, pageSizeDefault),
    }),
    returns: z.strictObject({ vms: z.array(vm), next: z.string().optional(), ...incompleteField }).openapi('VmList'),
    errors: vmReadErrors,
    handle: (input) => gathered(to, input).listVms(input.query),
  })
  addJsonEndpoint(to, 'GET /v1/vms/{vm}', {
    operationId: 'getVm',
    summary: 'Read a virtual machine',
    description: 'Returns the current fields of the virtual machine and the node that it is assigned to.',
    returns: vm,
    errors: ['CLUSTER_VM_UNKNOWN', ...vmReadErrors],
    handle: async ({ params, ...input }) => requireFound('vm', params.vm, await gathered(to, input).getVm(params.vm)),
  })
  addJsonEndpoint(to, 'GET /v1/vms/{vm}/explain', {
    operationId: 'explainVm',
    summary: 'Show who wrote each field of a virtual machine',
    description:
      'Includes the time of each write. If several nodes wrote a field concurrently, the winning write comes first.',
    returns: z.strictObject({ vm, writes: z.record(z.string(), z.array(write)) }).openapi('VmExplained'),
    errors: ['CLUSTER_VM_UNKNOWN', ...vmReadErrors],
    handle: ({ params, ...input }) => gathered(to, input).explainVm(params.vm),
  })
}

function addWrites(to: ClusterEndpoints): void {
  const query = writeQuery
  addJsonEndpoint(to, 'PUT /v1/vms/{vm}', {
    operationId: 'updateVm',
    summary: 'Create a virtual machine or update some of its fields',
    description: 'Fields are merged individually. If a field is written concurrently, the latest write wins.',
    query,
    body: vmBody,
    returns: vm,
    errors: vmWriteErrors,
    handle: ({ params, body, query, ...input }) => gathered(to, input).updateVm(params.vm, body, editOptions(query)),
  })
  addJsonEndpoint(to, 'DELETE /v1/vms/{vm}', {
    operationId: 'removeVm',
    summary: 'Remove a virtual machine and its assignment',
    description: 'If another node updates the virtual machine concurrently, it stays, with all its fields.',
    query,
    returns: done,
    errors: ['CLUSTER_VM_UNKNOWN', ...vmWriteErrors],
    async handle({ params, query, ...input }) {
      await gathered(to, input).removeVm(params.vm, editOptions(query))
      return {}
    },
  })
}

function addTags(to: ClusterEndpoints): void {
  addJsonEndpoint(to, 'POST /v1/vms/{vm}/tags', {
    operationId: 'tagVm',
    summary: 'Add and remove tags of a virtual machine',
    description: 'Other tags are kept. Concurrent additions all stay, and an addition wins over a concurrent removal.',
    query: writeQuery,
    body: tagsBody,
    returns: vm,
    errors: [...vmWriteErrors, 'CLUSTER_VM_UNKNOWN'],
    handle: ({ params, body, query, ...input }) => gathered(to, input).tagVm(params.vm, body, editOptions(query)),
  })
}

function addAssignments(to: ClusterEndpoints): void {
  const query = writeQuery
  const errors = ['CLUSTER_VM_UNKNOWN', 'CLUSTER_NODE_UNKNOWN', ...vmWriteErrors] as const
  addJsonEndpoint(to, 'PUT /v1/vms/{vm}/assignment', {
    operationId: 'assignVm',
    summary: 'Assign a virtual machine to a node',
    description: 'The latest of several concurrent assignments wins on all nodes; `/v1/conflicts` lists the others.',
    query,
    body: z.strictObject({ node: z.string() }),
    returns: vm,
    errors,
    handle: ({ params, body, query, ...input }) =>
      gathered(to, input).assignVm(params.vm, body.node, editOptions(query)),
  })
  addJsonEndpoint(to, 'POST /v1/vms/{vm}/migration', {
    operationId: 'migrateVm',
    summary: 'Move a virtual machine from one node to another',
    description: 'Fails if the virtual machine is not assigned to the node `from`, as far as this node knows.',
    query,
    body: z.strictObject({ from: z.string(), to: z.string() }),
    returns: vm,
    errors: [...errors, 'CLUSTER_VM_ELSEWHERE'],
    handle: ({ params, body, query, ...input }) =>
      gathered(to, input).migrateVm(params.vm, body.from, body.to, editOptions(query)),
  })
}
