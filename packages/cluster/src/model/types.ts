/** Record types of the cluster's data model. */
import type { JsonValue } from '@joinery/core'

/** The writable fields of a virtual machine. Each merges independently: the latest concurrent write wins. */
export interface VmFields {
  /** The machine's state, such as `running`. */
  readonly status?: string
  /** The number of virtual CPU cores. */
  readonly cpuCores?: number
  /** The memory size in megabytes. */
  readonly memoryMb?: number
  /** The disk size in gigabytes. */
  readonly diskGb?: number
  /** The machine's network address. */
  readonly ipAddress?: string
  /**
   * A set of labels. A write replaces the tags that this node knows, and keeps those added concurrently elsewhere.
   * Reads return them sorted, and omit the field if there are none.
   */
  readonly tags?: readonly string[]
  /** Custom entries, merged key by key; null removes an entry. */
  readonly metadata?: Readonly<Record<string, JsonValue>>
}

/** The argument of `tagVm`. A tag that is in both lists is added. */
export interface TagChanges {
  /** The tags to add. An addition wins over a concurrent removal. */
  readonly add?: readonly string[] | undefined
  /** The tags to remove. Absent ones are ignored. */
  readonly remove?: readonly string[] | undefined
}

/** A virtual machine, with the winning value of each field and its current assignment. */
export interface Vm extends Omit<VmFields, 'metadata'> {
  /** The virtual machine's id, unique within the cluster. */
  readonly id: string
  /** The node that the virtual machine is assigned to. */
  readonly nodeId?: string
  /** The region of the assigned node. */
  readonly region?: string
  /** The creation time in RFC 3339 format. */
  readonly createdAt?: string
  /** The time of the last write in RFC 3339 format. Removing tags does not change it. */
  readonly updatedAt?: string
  /** Custom entries. Empty if there are none. */
  readonly metadata: Readonly<Record<string, JsonValue>>
}

/** A virtual machine with the writes to each of its fields. */
export interface VmExplained {
  /** The merged record, as `getVm` returns it. */
  readonly vm: Vm
  /** For each field: the winning write, then the concurrent writes that lost. */
  readonly writes: Readonly<Record<string, readonly ConcurrentWrite[]>>
}

/** The conditions and page of `listVms`. A virtual machine must meet all conditions. */
export interface VmFilter {
  /** Matches only virtual machines assigned to a node in this region. */
  readonly region?: string | undefined
  /** Matches only virtual machines with this status. */
  readonly status?: string | undefined
  /** Matches only virtual machines assigned to this node. */
  readonly node?: string | undefined
  /** Matches only virtual machines with this tag. */
  readonly tag?: string | undefined
  /** Matches only virtual machines whose id starts with this prefix. */
  readonly prefix?: string | undefined
  /** Sort ids in natural order (`vm2` before `vm10`) instead of code unit order. */
  readonly natural?: boolean | undefined
  /** The last id of the previous page. */
  readonly after?: string | undefined
  /** The maximum number of virtual machines on the page. */
  readonly limit?: number | undefined
}

/** One page of the result of `listVms`. */
export interface VmPage {
  /** The matching virtual machines, sorted by id. */
  readonly vms: readonly Vm[]
  /** Pass this as `after` to get the next page. Absent on the last page. */
  readonly next?: string
}

/** The persistent, user-settable fields of a node. */
export interface NodeFields {
  /** The region in which the node runs. */
  readonly region?: string
  /** Free-form text, such as `draining` or `retired`. Default: `active`. */
  readonly status?: string
  /** The address that the node publishes for applications. */
  readonly endpoint?: string
}

/** The load of a node, as fractions from 0 to 1. */
export interface NodeUsage {
  /** The fraction of CPU capacity in use. */
  readonly cpu: number
  /** The fraction of memory in use. */
  readonly memory: number
  /** The fraction of disk space in use. */
  readonly disk: number
}

/** A member of the cluster: its stored fields, and what its heartbeats report. */
export interface ClusterNode extends NodeFields {
  /** The node's name, unique within its cluster. */
  readonly id: string
  /** Whether there is a recent heartbeat. */
  readonly alive: boolean
  /** The time of the last heartbeat in RFC 3339 format, according to that node's clock. */
  readonly lastHeartbeat?: string
  /** The load that the node reported with its last heartbeat. */
  readonly usage?: NodeUsage
  /** A digest of the node's data at its last heartbeat, without sharded machines. Equal on nodes with the same data. */
  readonly digest?: string
  /** The number of virtual machines assigned to the node. */
  readonly vmCount: number
}

/** A write that no later write has replaced. A field has several of these after concurrent writes. */
export interface ConcurrentWrite {
  /** The value that was written. */
  readonly value: JsonValue
  /** The RFC 3339 time of the write, according to the writing node's clock. */
  readonly time: string
  /** The node that made the write. */
  readonly by: string
}

/** A field with concurrent writes. */
export interface Conflict {
  /** The kind of record that has the field. */
  readonly kind: 'vm' | 'assignment' | 'node' | 'resource'
  /** The id of that record. */
  readonly id: string
  /** The name of the field that was written concurrently. */
  readonly field: string
  /** The write whose value all nodes show. */
  readonly won: ConcurrentWrite
  /** The other writes. They are kept until the field is written again. */
  readonly lost: readonly ConcurrentWrite[]
  /** How the winning write was chosen: by the latest timestamp or, on a tie, by the node name that sorts last. */
  readonly because: 'later' | 'larger name'
}

/** A shared resource such as a network, pool or licence. Its fields have arbitrary names and merge independently. */
export interface Resource {
  /** The resource's id, unique within the cluster. */
  readonly id: string
  /** The winning value of each field, by name. */
  readonly fields: Readonly<Record<string, JsonValue>>
}

/** A budget that is divided among the nodes, so that it cannot be overspent even during a partition. */
export interface Credits {
  /** The name of what the credits pay for. */
  readonly resource: string
  /** The total credits in the cluster, as far as this node knows. */
  readonly available: number
  /** Credits that this node can spend without coordination. */
  readonly held: number
}

/** A notification that a record has changed, or that concurrent writes have met. */
export type ClusterEvent =
  | { readonly type: 'vm'; readonly id: string; readonly vm: Vm | undefined; readonly origin: 'local' | 'remote' }
  | { readonly type: 'node'; readonly id: string; readonly node: ClusterNode | undefined }
  | { readonly type: 'resource'; readonly id: string; readonly resource: Resource | undefined }
  | { readonly type: 'conflict'; readonly conflict: Conflict }
  /** Any record may have changed: read everything again. */
  | { readonly type: 'reset' }
