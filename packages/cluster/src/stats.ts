/** Statistics of a cluster, as seen by one of its nodes. */
import { conflictsOf, type RunningCluster } from './running-cluster.ts'
import { assignedNodes } from './view/vms.ts'

export interface ClusterCounts {
  readonly vms: number
  readonly nodes: number
  readonly nodesAlive: number
  readonly assignments: number
  readonly resources: number
  readonly counters: number
  /** Fields with concurrent writes. */
  readonly conflicts: number
  /** Fields that have had concurrent writes since the start. */
  readonly conflictsSeen: number
}

export interface ClusterStats {
  readonly node: string
  readonly region: string
  readonly cluster: ClusterCounts
  readonly gossip: {
    /** Changes received, duplicates included. */
    readonly seen: number
    readonly duplicates: number
    /** Changes sent to a peer, and how often they were sent again because the peer did not confirm them. */
    readonly pushed: number
    readonly repeated: number
    readonly fanout: number
    /** The maximum number of hops that a change took to reach this node. */
    readonly hops: number
    /** The fraction of sent changes that were repeated, from 0 to 1. It grows with message loss and with slow peers. */
    readonly lossEstimate: number
  }
  readonly antiEntropy: {
    readonly total: number
    readonly succeeded: number
    readonly failed: number
    /** How often a difference with another node was found and resolved. */
    readonly succeededSyncs: number
    /** How long these differences lasted on average; 0 if there was none. */
    readonly averageSeconds: number
    /** How long the current difference has lasted; 0 if there is none. */
    readonly differsSeconds: number
    /** The number of changes received through anti-entropy. */
    readonly keysExchanged: number
  }
  /** Changes received before a change that they depend on. */
  readonly causal: { readonly pending: number }
  readonly peers: readonly {
    readonly node: string
    readonly region: string
    readonly state: string
    readonly connected: boolean
  }[]
  readonly documents: number
  /** Equal on nodes with the same data. */
  readonly digest: string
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
  const nodes = running.nodes.list()
  return {
    vms: vms.size,
    nodes: nodes.length,
    nodesAlive: nodes.filter(({ alive }) => alive).length,
    assignments: [...assignedNodes(running)].length,
    resources: resources.size,
    counters: (await counters.all()).size,
    conflicts: conflictsOf(running).length,
    conflictsSeen: allRecords.reduce((sum, records) => sum + records.conflictsSeen, 0),
  }
}
