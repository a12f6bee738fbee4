/**
 * Cluster metadata that is writable in every region: virtual machines and their assignments, nodes, counters and
 * resources. A node reads from memory and writes to its own disk without coordination. Concurrent writes are merged
 * deterministically, field by field, and reported as conflicts.
 */
import type { JsonValue } from '@joinery/core'
import {
  type EditOptions,
  type JoineryNode,
  type NodeRoster,
  type NodeStatus,
  rosterOf,
  type StopOptions,
} from '@joinery/node'
import type { StoreError } from '@joinery/sync'
import { replicationLimits } from '@joinery/sync/replication'
import { LifeCycle, type Started } from './life-cycle.ts'
import { type ClusterLimits, clusterLimits } from './limits.ts'
import { checkId, nodeFields, resourceFields, vmFields } from './model/checks.ts'
import type {
  ClusterNode,
  Conflict,
  Credits,
  NodeFields,
  Resource,
  Vm,
  VmExplained,
  VmFields,
  VmFilter,
  VmPage,
} from './model/types.ts'
import type { ClusterOptions } from './options.ts'
import { fail, requireFound } from './require-found.ts'
import { conflictsOf } from './running-cluster.ts'
import { type ClusterStats, readStats } from './stats.ts'
import { assign } from './view/assignments.ts'
import { shown } from './view/conflicts.ts'
import type { ClusterListener } from './view/events.ts'
import { resourceOf } from './view/resources.ts'
import { deleteVms, writeVms } from './view/vm-writes.ts'
import { listVms, vmOf } from './view/vms.ts'

const lifeCycles = new WeakMap<Cluster, LifeCycle>()

/** Returns a cluster's running state. New features use it, because a new method would break custom implementations. */
export function runningOf(cluster: Cluster): Started {
  const life = lifeCycles.get(cluster)
  if (life === undefined) throw new TypeError('expected a cluster from createCluster()')
  return life.usable
}

/** @internal */
export function clusterNode(cluster: Cluster): JoineryNode {
  return runningOf(cluster).node
}

/** Returns the roster of a cluster, or undefined while it is not running. */
export function clusterRoster(cluster: Cluster): NodeRoster | undefined {
  const node = lifeCycles.get(cluster)?.node
  return node && rosterOf(node)
}

/** Creates this machine's member of a cluster. Call `start` before using it. */
export function createCluster(options: ClusterOptions): Cluster {
  return new Cluster(options)
}

/**
 * One node's replica of the cluster metadata: virtual machines, nodes, resources, counters and credits. It stays
 * writable during a network partition.
 */
export class Cluster {
  /** The limits in effect: the defaults, with any overrides applied. */
  readonly limits: ClusterLimits
  readonly #options: ClusterOptions
  readonly #life: LifeCycle

  constructor(options: ClusterOptions) {
    checkId('node', options.nodeId, clusterLimits)
    this.#options = options
    this.limits = { ...clusterLimits, ...options.limits }
    this.#life = new LifeCycle(this, options)
    lifeCycles.set(this, this.#life)
  }

  /** Connects, loads the store and registers the node. Throws `TransportError`, `StoreError`, `NODE_STORE_SHARED`. */
  async start(): Promise<void> {
    await this.#life.start()
  }

  /** Stops the node. With `leave`, throws `NODE_NOT_HANDED_OVER` and keeps running if no peer has all its data. */
  async stop({ leave = false, force = false }: StopOptions = {}): Promise<void> {
    await this.#life.stop({ leave, force })
  }

  /** Connects to the node at this address, and through it to all others. Throws `TRANSPORT_ADDRESS`. */
  join(address: string): void {
    this.#life.usable.node.join(address)
  }

  /** Simulates a network partition. An isolated node exchanges no messages but still serves reads and writes. */
  isolate(isIsolated: boolean): void {
    this.#life.usable.node.isIsolated = isIsolated
  }

  /** Records the region and address of a node, and connects to it if an address is given. */
  async registerRegion(nodeId: string, region: string, endpoint?: string): Promise<void> {
    await this.updateNode(nodeId, { region, ...(endpoint !== undefined && { endpoint }) })
    if (endpoint !== undefined && nodeId !== this.#options.nodeId) this.join(endpoint)
  }

  /**
   * Creates a virtual machine or updates some of its fields; other fields keep their values. The latest of several
   * concurrent writes to a field wins. Throws `ID_INVALID`, `CLUSTER_FIELD_INVALID`.
   */
  async updateVm(id: string, fields: VmFields, options: EditOptions = {}): Promise<Vm> {
    await this.updateVms(new Map([[id, fields]]), options)
    return this.getVm(id) ?? fail('CLUSTER_VM_UNKNOWN', `virtual machine ${JSON.stringify(id)} no longer exists`)
  }

  /** Batch form of `updateVm`; writes nothing if any VM is invalid. Also throws `LIMIT_EXCEEDED` above `batchMax`. */
  async updateVms(vms: ReadonlyMap<string, VmFields>, options: EditOptions = {}): Promise<void> {
    const { limits } = this
    const running = this.#life.usable
    if (vms.size > limits.batchMax) fail('LIMIT_EXCEEDED', `a batch can contain at most ${limits.batchMax} VMs`)
    const checked = new Map(
      [...vms].map(([id, fields]) => {
        checkId('virtual machine', id, limits)
        return [id, vmFields(fields, limits)] as const
      }),
    )
    running.gatherer.requireHeld([...vms.keys()].map((id) => running.vms.documentOf(id)))
    await writeVms(running, checked, this.#options.wallMs(), options)
  }

  /** Returns a virtual machine, or undefined if this node knows of none with that id. */
  getVm(id: string): Vm | undefined {
    const running = this.#life.usable
    if (running.gatherer.isSharded) running.gatherer.requireHeld([running.vms.documentOf(id)])
    return vmOf(running, id)
  }

  /** Returns a VM with the winning and losing writes to each of its fields. Throws `CLUSTER_VM_UNKNOWN`. */
  async explainVm(id: string): Promise<VmExplained> {
    const { vms, assignments } = this.#life.usable
    const vm = this.#requireVm(id)
    const writes = new Map(await vms.writes(id))
    if (vm.nodeId !== undefined) writes.set('nodeId', (await assignments.writes(id)).get('node') ?? [])
    return { vm, writes: Object.fromEntries([...writes].map(([field, all]) => [field, all.map(shown)])) }
  }

  /** Returns one page of the virtual machines that match the filter, sorted by id. */
  listVms(filter: VmFilter = {}): VmPage {
    this.#life.usable.gatherer.requireHeld()
    return listVms(this.#life.usable, filter, this.limits)
  }

  /** Removes a virtual machine. Concurrent updates from other nodes survive. Throws `CLUSTER_VM_UNKNOWN`. */
  async removeVm(id: string, options: EditOptions = {}): Promise<void> {
    this.#requireVm(id)
    await deleteVms(this.#life.usable, [id], options)
  }

  /**
   * Assigns a virtual machine to a single node. The latest of several concurrent assignments wins everywhere, and the
   * others are reported as a conflict. Throws `CLUSTER_VM_UNKNOWN`, `CLUSTER_NODE_UNKNOWN`.
   */
  async assignVm(id: string, node: string, options: EditOptions = {}): Promise<Vm> {
    const running = this.#life.usable
    this.#requireVm(id)
    requireFound('node', node, running.nodes.has(node) || undefined)
    await assign(running, new Map([[id, node]]), options)
    return this.#requireVm(id)
  }

  /** Like `assignVm`, but throws `CLUSTER_VM_ELSEWHERE` unless the local copy shows the VM on the node `from`. */
  async migrateVm(id: string, from: string, to: string, options: EditOptions = {}): Promise<Vm> {
    const { nodeId } = this.#requireVm(id)
    if (nodeId === from) return await this.assignVm(id, to, options)
    const place = nodeId === undefined ? 'not assigned to a node' : `on node ${JSON.stringify(nodeId)}`
    return fail('CLUSTER_VM_ELSEWHERE', `cannot migrate: virtual machine ${JSON.stringify(id)} is ${place}`)
  }

  #requireVm(id: string): Vm {
    return requireFound('vm', id, this.getVm(id))
  }

  /** Registers a node or updates its declared fields. Throws `ID_INVALID`, `CLUSTER_FIELD_INVALID`. */
  async updateNode(id: string, fields: NodeFields, options: EditOptions = {}): Promise<void> {
    checkId('node', id, this.limits)
    const checked = nodeFields(fields, this.limits)
    await this.#life.usable.nodeRecords.edit([id], () => checked, options)
  }

  /** Returns a node with its liveness and load, or undefined if it is unknown. */
  getNode(id: string): ClusterNode | undefined {
    return this.#life.usable.nodes.get(id)
  }

  /** Returns all nodes, sorted by id. */
  listNodes(): ClusterNode[] {
    return this.#life.usable.nodes.list()
  }

  /** Removes the declared fields of a node. Throws `CLUSTER_NODE_UNKNOWN`. */
  async removeNode(id: string, options: EditOptions = {}): Promise<void> {
    const { nodeRecords } = this.#life.usable
    requireFound('node', id, nodeRecords.get(id))
    await nodeRecords.remove([id], options)
  }

  /** Adds to a counter and returns its new value. Throws `CLUSTER_FIELD_INVALID`. */
  async addToCounter(name: string, by: number, options: EditOptions = {}): Promise<number> {
    checkId('counter', name, this.limits)
    return await this.#life.usable.counters.add(name, by, options)
  }

  /** Returns the value of every counter, by name. */
  async counters(): Promise<ReadonlyMap<string, number>> {
    return await this.#life.usable.counters.all()
  }

  /** Creates or updates a resource; a null value removes a field. Throws `ID_INVALID`, `CLUSTER_FIELD_INVALID`. */
  async updateResource(
    id: string,
    fields: Readonly<Record<string, JsonValue>>,
    options: EditOptions = {},
  ): Promise<Resource> {
    checkId('resource', id, this.limits)
    const checked = resourceFields(fields, this.limits)
    await this.#life.usable.resources.edit([id], () => checked, options)
    return this.getResource(id) ?? { id, fields: {} }
  }

  /** Returns a shared resource, or undefined if it does not exist. */
  getResource(id: string): Resource | undefined {
    return resourceOf(this.#life.usable.resources, id)
  }

  /** Returns all resources, sorted by id. */
  listResources(): Resource[] {
    const { resources } = this.#life.usable
    return resources.ids().map((id) => resourceOf(resources, id) as Resource)
  }

  /** Removes a resource but keeps its credits. Throws `CLUSTER_RESOURCE_UNKNOWN`. */
  async removeResource(id: string, options: EditOptions = {}): Promise<void> {
    const { resources } = this.#life.usable
    requireFound('resource', id, resources.get(id))
    await resources.remove([id], options)
  }

  /** Adds credits to this node's share of a resource. Throws `CLUSTER_FIELD_INVALID`. */
  async addCredits(resource: string, amount: number, options: EditOptions = {}): Promise<Credits> {
    checkId('resource', resource, this.limits)
    return await this.#life.usable.credits.add(resource, amount, options)
  }

  /** Spends credits from this node's share, so the total never goes negative. Throws `CLUSTER_CREDITS_INSUFFICIENT`. */
  async takeCredits(resource: string, amount: number, options: EditOptions = {}): Promise<Credits> {
    checkId('resource', resource, this.limits)
    return await this.#life.usable.credits.take(resource, amount, options)
  }

  /** Transfers this node's credits to another node. Throws `CLUSTER_CREDITS_INSUFFICIENT`, `CLUSTER_NODE_SILENT`. */
  async transferCredits(resource: string, to: string, amount: number, options: EditOptions = {}): Promise<Credits> {
    checkId('resource', resource, this.limits)
    const { nodes, credits } = this.#life.usable
    const actor = nodes.actorOf(to) ?? fail('CLUSTER_NODE_SILENT', `no heartbeat from node ${JSON.stringify(to)}`)
    return await credits.transfer(resource, actor, amount, options)
  }

  /**
   * Reclaims the credits this node held before its store was restored, copied or moved. To avoid double spending, call
   * it only if the old store is permanently lost. Throws `CLUSTER_NODES_UNMET`, `CLUSTER_CREDITS_SIGNED`.
   */
  async reclaimCredits(): Promise<readonly Credits[]> {
    const { nodes, credits } = this.#life.usable
    if (this.status().isSigned)
      fail(
        'CLUSTER_CREDITS_SIGNED',
        'cannot reclaim the counter credits of a lost store while change signing is enabled',
      )
    const behind = nodes.neverInSync().filter((id) => id !== this.#options.nodeId)
    if (behind.length > 0) {
      fail('CLUSTER_NODES_UNMET', `this node has not synced with ${behind.join(', ')} since it started`)
    }
    await credits.reclaim()
    return await credits.all()
  }

  /** Returns the available and locally held credits of every resource. */
  async credits(): Promise<readonly Credits[]> {
    return await this.#life.usable.credits.all()
  }

  /** Returns the fields with concurrent writes. All nodes choose the same winner; a new write ends the conflict. */
  conflicts(): Conflict[] {
    this.#life.usable.gatherer.requireHeld()
    return conflictsOf(this.#life.usable)
  }

  /** Reports each changed record once per tick. Returns an unsubscribe function. Listeners must not throw. */
  watch(listener: ClusterListener): () => void {
    return this.#life.usable.events.watch(listener)
  }

  /** The error that blocks writes, if any. `STORE_FULL` clears once disk space is freed; others need a restart. */
  get storeLost(): StoreError | undefined {
    const { node } = this.#life
    return node?.storeLost ?? node?.storeFull
  }

  /** The status of the underlying replication node. */
  status(): NodeStatus {
    return this.#life.started.node.status()
  }

  /** Returns record counts and replication statistics, as seen by this node. */
  async stats(): Promise<ClusterStats> {
    const { gossipFanout, replication } = this.#options
    return await readStats(this.#life.usable, gossipFanout ?? replication?.fanout ?? replicationLimits.fanout)
  }
}
