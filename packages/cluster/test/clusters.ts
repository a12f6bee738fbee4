/** Clusters for tests: nodes in one process, connected in memory. */
import { randomBytes } from 'node:crypto'
import { clusterKeys, type JoineryNode, startNode } from '@joinery/node'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { nodeScheduler } from '@joinery/transport/scheduler'
import { cleanUpAfterEach } from '../../../scripts/vitest/cleanup.ts'
import { until } from '../../../scripts/vitest/until.ts'
import { memoryNetwork } from '../../transport/test/support/memory-network.ts'
import { type Cluster, type ClusterOptions, createCluster } from '../src/index.ts'

export { until }

export const scheduler = nodeScheduler(() => performance.now())

const running: Cluster[] = []
const stores: Store[] = []

cleanUpAfterEach(async () => {
  await Promise.all(running.splice(0).map((cluster) => cluster.stop()))
  await Promise.all(stores.splice(0).map((store) => store.close()))
})

export interface TestClusterOptions extends Partial<ClusterOptions> {
  readonly nodeId: string
}

export function testNetwork() {
  const network = memoryNetwork({ scheduler })
  return {
    /** A plain replication node, for writes that a cluster would reject. The caller stops it. */
    async plain(node: string, store: Store): Promise<JoineryNode> {
      const region = `region-${node}`
      const transports = [network.transport({ node, region })]
      const { digestKey } = clusterKeys('test')
      return await startNode({ node, region, store, transports, digestKey, wallMs: Date.now, scheduler, randomBytes })
    },
    create(options: TestClusterOptions): Cluster {
      const { nodeId, region = `region-${nodeId}` } = options
      const store = options.store ?? memoryStore()
      if (options.store === undefined) stores.push(store)
      return createCluster({
        region,
        digestKey: clusterKeys('test').digestKey,
        transports: [network.transport({ node: nodeId, region })],
        wallMs: Date.now,
        scheduler,
        randomBytes,
        ...options,
        store,
      })
    },
    async start(options: TestClusterOptions): Promise<Cluster> {
      const cluster = this.create(options)
      await cluster.start()
      running.push(cluster)
      return cluster
    },
    /** Connected nodes. */
    async several(...names: readonly string[]): Promise<Cluster[]> {
      const clusters: Cluster[] = []
      for (const nodeId of names) {
        const cluster = await this.start({ nodeId })
        if (clusters[0] !== undefined) cluster.join(clusters[0].status().address)
        clusters.push(cluster)
      }
      return clusters
    },
  }
}

/** Two nodes that have the same. The first has stopped; the medium has its data. */
export async function stoppedAfter(
  write: (a: Cluster, b: Cluster) => Promise<void> = async () => {},
  options: Partial<ClusterOptions> = {},
) {
  const network = testNetwork()
  const medium = memoryMedium()
  const store = memoryStore({ medium })
  const a = await network.start({ nodeId: 'a', store })
  const b = await network.start({ nodeId: 'b', ...options })
  b.join(a.status().address)
  await write(a, b)
  await converged([a, b])
  await a.stop()
  await store.close()
  return { network, medium, b }
}

/** A store with some methods replaced. */
export function storeWith(store: Store, others: Partial<Store>): Store {
  return new Proxy(store, {
    get(target, name) {
      const other: unknown = Reflect.get(others, name)
      if (other !== undefined) return other
      const own: unknown = Reflect.get(target, name, target)
      return typeof own === 'function' ? own.bind(target) : own
    },
  })
}

/** Waits until all nodes have the same documents. */
export async function converged(clusters: readonly Cluster[]): Promise<void> {
  await until(
    () => new Set(clusters.map((cluster) => cluster.status().replication.digest)).size === 1,
    `${clusters.length} nodes have the same`,
  )
}

export function code(attempt: Promise<unknown> | (() => unknown)): Promise<unknown> {
  return (typeof attempt === 'function' ? Promise.resolve().then(attempt) : attempt).then(
    () => undefined,
    (error: { readonly code?: string }) => error.code,
  )
}
