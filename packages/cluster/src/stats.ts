/** Statistics of a cluster, as seen by one of its nodes. */
import { conflictsOf, type RunningCluster } from './running-cluster.ts'
import { countByNode } from './view/vms.ts'

/** How many records of each kind a node has. */
export interface ClusterCounts {
  /** The number of virtual machines. */
  readonly vms: number
  /** The number of known nodes, whether alive or not. */
  readonly nodes: number
  /** The number of nodes with a recent heartbeat. */
  readonly nodesAlive: number
  /** The number of assignments of virtual machines to nodes. */
  readonly assignments: number
  /** The number of shared resources. */
  readonly resources: number
  /** The number of named counters. */
  readonly counters: number
  /** The number of fields with concurrent writes. */
  readonly conflicts: number
  /** The number of fields that have had concurrent writes since startup. */
  readonly conflictsSeen: number
}

/** One node's record counts and replication statistics, as returned by `Cluster.stats`. */
export interface ClusterStats {
  /** The node's name, unique within its cluster. */
  readonly node: string
  /** The region in which the node runs. */
  readonly region: string
  /** The number of records of each kind. */
  readonly cluster: ClusterCounts
  /** Statistics of the changes that nodes push to each other as they happen. */
  readonly gossip: {
    /** The number of changes received, including duplicates. */
    readonly seen: number
    readonly duplicates: number
    /** The number of changes sent to peers. `repeated` counts retransmissions of unacknowledged changes. */
    readonly pushed: number
    readonly repeated: number
    readonly fanout: number
    /** The maximum number of hops that a change took to reach this node. */
    readonly hops: number
    /** The fraction of sent changes that were retransmitted, from 0 to 1. Message loss and slow peers increase it. */
    readonly lossEstimate: number
  }
  /** Statistics of the periodic comparisons that repair what gossip has missed. */
  readonly antiEntropy: {
    readonly total: number
    readonly succeeded: number
    readonly failed: number
    /** The number of times this node was out of sync with a peer and converged again. */
    readonly succeededSyncs: number
    /** The average time taken to converge with a peer; 0 if this has not happened yet. */
    readonly averageSeconds: number
    /** How long this node has been out of sync, or another one unreachable; 0 if it is in sync. */
    readonly differsSeconds: number
    /** The number of changes received through anti-entropy. */
    readonly keysExchanged: number
  }
  /** The number of received changes that are waiting for a missing dependency. */
  readonly causal: { readonly pending: number }
  /** The other nodes, each with its membership state and whether it is connected to this one. */
  readonly peers: readonly {
    readonly node: string
    readonly region: string
    readonly state: string
    readonly connected: boolean
  }[]
  /** The number of replicated documents that hold the records. */
  readonly documents: number
  /** A hash of all the node's data. Equal on nodes with the same data. */
  readonly digest: string
  /** The bytes exchanged with other nodes since startup. */
  readonly traffic: { readonly sentBytes: number; readonly receivedBytes: number }
}

export async function readStats(running: RunningCluster, fanout: number): Promise<ClusterStats> {
  const status = running.node.status()
  const { replication, members, peers, transport } = status
  const { applied, duplicates, hopsMax, pushed, repeated, repaired, antiEntropy } = replication
  const connected = new Set(peers.map(({ node }) => node))
  return {
    node: status.node,
    region: status.region,
    cluster: await countsOf(running),
    gossip: {
      seen: applied + duplicates,
      duplicates,
      pushed,
      repeated,
      fanout,
      hops: hopsMax,
      lossEstimate: pushed + repeated === 0 ? 0 : repeated / (pushed + repeated),
    },
    antiEntropy: {
      total: antiEntropy.rounds,
      succeeded: antiEntropy.answered,
      failed: antiEntropy.failed,
      succeededSyncs: antiEntropy.syncs,
      averageSeconds: antiEntropy.syncs === 0 ? 0 : antiEntropy.syncMs / antiEntropy.syncs / 1000,
      differsSeconds: antiEntropy.differsMs / 1000,
      keysExchanged: repaired,
    },
    causal: { pending: replication.early },
    peers: members
      .filter(({ node }) => node !== status.node)
      .map(({ node, region, state }) => ({ node, region, state, connected: connected.has(node) })),
    documents: replication.lives,
    digest: replication.digest,
    traffic: { sentBytes: transport.sentBytes, receivedBytes: transport.receivedBytes },
  }
}

async function countsOf(running: RunningCluster): Promise<ClusterCounts> {
  const { vms, resources, counters, allRecords } = running
  const assigned = countByNode(running)
  const nodes = running.nodes.list(assigned)
  return {
    vms: vms.size,
    nodes: nodes.length,
    nodesAlive: nodes.filter(({ alive }) => alive).length,
    assignments: [...assigned.values()].reduce((sum, count) => sum + count, 0),
    resources: resources.size,
    counters: (await counters.all()).size,
    conflicts: conflictsOf(running).length,
    conflictsSeen: allRecords.reduce((sum, records) => sum + records.conflictsSeen, 0),
  }
}
