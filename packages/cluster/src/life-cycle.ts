/** Starts and stops a cluster's node, and gives access to its state while it runs. */
import { type JoineryNode, type StopOptions, startNode } from '@joinery/node'
import { defineOperations, type Operations } from './gathering/operations.ts'
import type { Machines } from './model/machines.ts'
import { type ClusterOptions, replicationOf } from './options.ts'
import { fail } from './require-found.ts'
import { type RunningCluster, run } from './running-cluster.ts'

export interface Started extends RunningCluster {
  readonly operations: Operations
}

export class LifeCycle {
  readonly #cluster: Machines
  readonly #options: ClusterOptions
  #running: Started | undefined
  #starting: Promise<void> | undefined

  constructor(cluster: Machines, options: ClusterOptions) {
    this.#cluster = cluster
    this.#options = options
  }

  /** Undefined while the cluster is not running. */
  get node(): JoineryNode | undefined {
    return this.#running?.node
  }

  get started(): Started {
    return this.#running ?? fail('CLUSTER_NOT_RUNNING', 'the cluster node is not running: call start() first')
  }

  /** Throws if the store has failed, because the in-memory state may contain changes that were never persisted. */
  get usable(): Started {
    if (this.node?.storeLost !== undefined) fail('STORE_UNAVAILABLE', 'the store failed: restart the node')
    return this.started
  }

  async start(): Promise<void> {
    if (this.#running !== undefined) return
    this.#starting ??= this.#start().finally(() => {
      this.#starting = undefined
    })
    await this.#starting
  }

  async stop({ leave = false, force = false }: StopOptions): Promise<void> {
    // biome-ignore lint/plugin: `start` reports a failure to its own caller.
    if (this.#starting !== undefined) await Promise.allSettled([this.#starting])
    const running = this.#running
    if (leave && !force) await running?.node.handOver()
    this.#running = undefined
    running?.operations.stop()
    running?.end()
    await running?.survivors.stop()
    await running?.node.stop({ leave, force: true })
  }

  async #start(): Promise<void> {
    const { limits: _, ...options } = this.#options
    const node = await startNode({
      ...options,
      node: options.nodeId,
      replication: replicationOf(options),
    })
    try {
      const running = await run(node, options, this.#cluster.limits)
      this.#running = { ...running, operations: defineOperations(this.#cluster, running, this.#options) }
      running.gatherer.open()
    } catch (error) {
      await node.stop()
      throw error
    }
  }
}
