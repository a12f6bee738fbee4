/** Default cluster limits, which apply in addition to those of the replication node. */
import type { HttpLimits } from '@joinery/http'

/** The default limits of a cluster. Override them with `ClusterOptions.limits`. */
export const clusterLimits = {
  /** Maximum size of a virtual machine, node, counter or resource id. The id is repeated in each field's key. */
  idBytesMax: 128,
  /** Maximum size of a metadata key or tag. */
  metadataKeyBytesMax: 128,
  /** Maximum JSON size of one field. Fields merge independently, so split large values into several fields. */
  fieldBytesMax: 16_384,
  /** Maximum fields in one write, including metadata. Also limits a machine's tags. Inventories are exempt. */
  fieldsMax: 256,
  /** Maximum number of virtual machines per write request. A request creates one change per affected document. */
  batchMax: 1_000,
  /** Default number of entries per page. */
  pageSizeDefault: 100,
  /** Maximum number of entries per page. Pages are built in memory. */
  pageSizeMax: 10_000,
  /** The interval between a node's heartbeats. */
  heartbeatMs: 5_000,
} as const

/** A cluster's limits. `clusterLimits` describes them and has the defaults. */
export type ClusterLimits = { readonly [Name in keyof typeof clusterLimits]: number }

/** Raised HTTP concurrency limits: there is only one tenant, and most requests just wait for the disk. */
export const clusterHttpLimits: Pick<HttpLimits, 'requestsConcurrentMax' | 'requestsTenantMax'> = {
  requestsConcurrentMax: 2_048,
  requestsTenantMax: 2_048,
}
