/** The errors of a cluster: stable code, HTTP status, and what the caller should do. */
import {
  type ErrorEntry,
  type HttpErrorCode,
  httpErrors,
  type RefusalClass,
  refusalClass,
  shardRefusal,
  syncErrors,
} from '@joinery/http'
import type { Failure } from '@joinery/node/internal'

/** The errors that the cluster adds to the generic HTTP errors. */
const ownErrors = {
  CLUSTER_VM_UNKNOWN: {
    status: 404,
    title: 'There is no such virtual machine',
    advice: 'Create it with PUT. If it was created in another region, it may not have been replicated here yet.',
  },
  CLUSTER_NODE_UNKNOWN: {
    status: 404,
    title: 'There is no such node',
    advice: 'Register it with PUT first.',
  },
  CLUSTER_RESOURCE_UNKNOWN: {
    status: 404,
    title: 'There is no such resource',
    advice: 'Create it with PUT.',
  },
  CLUSTER_FIELD_INVALID: {
    status: 400,
    title: 'A field has an invalid value',
    advice: 'Send fields as described in /openapi.json.',
  },
  CLUSTER_VM_ELSEWHERE: {
    status: 409,
    title: 'The virtual machine is on another node',
    advice: 'Check which node it is assigned to now, then retry if necessary.',
  },
  CLUSTER_CREDITS_INSUFFICIENT: {
    status: 409,
    title: 'This node does not hold enough credits',
    advice: 'Take fewer credits, or transfer some from another node.',
  },
  CLUSTER_CREDITS_SIGNED: {
    status: 409,
    title: 'Credits of a previous store cannot be reclaimed when changes are signed',
    advice: 'Add the same number of new credits: those of the previous store can no longer be spent.',
  },
  CLUSTER_NODE_SILENT: {
    status: 409,
    title: 'The node is not sending heartbeats',
    advice: 'Try again once the node is back online.',
  },
  CLUSTER_NODES_UNMET: {
    status: 409,
    title: 'This node may not know about all spent credits yet',
    advice: 'Try again once this node has synced with the others. Remove nodes that are permanently gone.',
  },
  CLUSTER_NOT_RUNNING: {
    status: 503,
    title: 'The cluster node is not running',
    advice: 'Start the node first.',
  },
}

/** The values of `ClusterError.code`. */
export type ClusterErrorCode = HttpErrorCode | keyof typeof ownErrors

/** The HTTP status and description of each error code. */
export const clusterErrors: Readonly<Record<ClusterErrorCode, ErrorEntry>> = {
  ...httpErrors,
  ...syncErrors,
  ...ownErrors,
}

/** The error that a cluster throws when it refuses a request. */
export const ClusterError: RefusalClass<'ClusterError', ClusterErrorCode> = refusalClass('ClusterError', clusterErrors)
export type ClusterError = InstanceType<typeof ClusterError>

/** Returns the error that another node has reported, if it has a code of the cluster. */
export function clusterErrorOf({ code = '', message, extra = {} }: Failure): Error | undefined {
  if (!Object.hasOwn(clusterErrors, code)) return shardRefusal(code, message, { extra })
  return new ClusterError(code as ClusterErrorCode, message, { extra })
}
