/** Record types of the cluster's data model. */
import type { JsonValue } from '@joinery/core'

/** The writable fields of a virtual machine. Each merges independently: the latest concurrent write wins. */
export interface VmFields {
  readonly status?: string
  readonly cpuCores?: number
  readonly memoryMb?: number
  readonly diskGb?: number
  readonly ipAddress?: string
  /** Custom entries, merged key by key; null removes an entry. */
  readonly metadata?: Readonly<Record<string, JsonValue>>
}

export interface Vm extends Omit<VmFields, 'metadata'> {
  readonly id: string
  /** The node that the virtual machine is assigned to. */
  readonly nodeId?: string
  /** The region of the assigned node. */
  readonly region?: string
  /** The creation time in RFC 3339 format. */
  readonly createdAt?: string
  readonly updatedAt?: string
  readonly metadata: Readonly<Record<string, JsonValue>>
}

/** A virtual machine with the writes to each of its fields. */
export interface VmExplained {
  readonly vm: Vm
  /** For each field: the winning write, then the concurrent writes that lost. */
  readonly writes: Readonly<Record<string, readonly ConcurrentWrite[]>>
}

export interface VmFilter {
  readonly region?: string | undefined
  readonly status?: string | undefined
  readonly node?: string | undefined
  /** Matches only virtual machines whose id starts with this prefix. */
  readonly prefix?: string | undefined
  /** Sort ids in natural order (`vm2` before `vm10`) instead of code unit order. */
  readonly natural?: boolean | undefined
  /** The last id of the previous page. */
  readonly after?: string | undefined
  readonly limit?: number | undefined
}

export interface VmPage {
  readonly vms: readonly Vm[]
  /** Pass this as `after` to get the next page. Absent on the last page. */
  readonly next?: string
}

/** The persistent, user-settable fields of a node. */
export interface NodeFields {
  readonly region?: string
  /** Free-form text, such as `draining` or `retired`. Default: `active`. */
  readonly status?: string
  readonly endpoint?: string
}

/** The load of a node, as fractions from 0 to 1. */
export interface NodeUsage {
  readonly cpu: number
  readonly memory: number
  readonly disk: number
}

export interface ClusterNode extends NodeFields {
  readonly id: string
  /** Whether there is a recent heartbeat. */
  readonly alive: boolean
  /** The time of the last heartbeat in RFC 3339 format, according to that node's clock. */
  readonly lastHeartbeat?: string
  readonly usage?: NodeUsage
  /** A digest of all the node's data at its last heartbeat. Equal on nodes with the same data. */
  readonly digest?: string
  /** The number of virtual machines assigned to the node. */
  readonly vmCount: number
}

/** A write that no later write has replaced. A field has several of these after concurrent writes. */
export interface ConcurrentWrite {
  readonly value: JsonValue
  /** The RFC 3339 time of the write, according to the writing node's clock. */
  readonly time: string
  readonly by: string
}

/** A field with concurrent writes. */
export interface Conflict {
  readonly kind: 'vm' | 'assignment' | 'node' | 'resource'
  readonly id: string
  readonly field: string
  readonly won: ConcurrentWrite
  readonly lost: readonly ConcurrentWrite[]
  /** How the winning write was chosen: by the latest timestamp or, on a tie, by the node name that sorts last. */
  readonly because: 'later' | 'larger name'
}

/** A shared resource such as a network, pool or licence. Its fields have arbitrary names and merge independently. */
export interface Resource {
  readonly id: string
  readonly fields: Readonly<Record<string, JsonValue>>
}

export interface Credits {
  readonly resource: string
  /** The total credits in the cluster, as far as this node knows. */
  readonly available: number
  /** Credits that this node can spend without coordination. */
  readonly held: number
}

export type ClusterEvent =
  | { readonly type: 'vm'; readonly id: string; readonly vm: Vm | undefined; readonly origin: 'local' | 'remote' }
  | { readonly type: 'node'; readonly id: string; readonly node: ClusterNode | undefined }
  | { readonly type: 'resource'; readonly id: string; readonly resource: Resource | undefined }
  | { readonly type: 'conflict'; readonly conflict: Conflict }
  /** Any record may have changed: read everything again. */
  | { readonly type: 'reset' }
