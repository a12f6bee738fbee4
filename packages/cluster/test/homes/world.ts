import type { JoineryNode } from '@joinery/node'
import { type HostOptions, SimulatedWorld } from '../../../node/test/simulated-world.ts'
import { runningOf } from '../../src/cluster.ts'
import { homeOf } from '../../src/homes/names.ts'
import { type Cluster, clusterSharding, createCluster, gatherCluster } from '../../src/index.ts'

export const NODES: readonly string[] = ['eu1', 'eu2', 'us1', 'us2']
export const regionOf = (node: string): string => node.slice(0, 2)

export class World extends SimulatedWorld<Cluster> {
  protected async create({ node, ...options }: HostOptions): Promise<Cluster> {
    const cluster = createCluster({ ...options, nodeId: node })
    await cluster.start()
    return cluster
  }

  protected nodeOf(cluster: Cluster): JoineryNode {
    return runningOf(cluster).node
  }

  /** Starts two nodes in each region, with machines that are assigned to them in turn. */
  async fill(ids: readonly string[]): Promise<void> {
    for (const node of NODES) await this.start(node, regionOf(node))
    const first = this.host('eu1')
    await this.until(() => this.hosts.every((each) => each.listNodes().length === NODES.length), 'the nodes have met')
    await this.settled()
    await this.finish(first.updateVms(new Map(ids.map((id) => [id, { status: 'running', tags: ['old'] }]))))
    await this.finish(Promise.all(ids.map((id, i) => first.assignVm(id, NODES[i % NODES.length] as string))))
    const digests = () => new Set(this.hosts.map((each) => each.status().replication.digest))
    await this.until(() => digests().size === 1, 'all nodes have the machines')
  }

  async place(rule: object = { copies: 2, ownRegion: true }): Promise<void> {
    await this.finish(clusterSharding(this.host('eu1')).change({ kind: 'place', rule }))
  }

  /** Returns the home of each document in which a node stores a machine. */
  homesAt(node: string, id: string): (string | undefined)[] {
    const { homes, vms } = runningOf(this.host(node))
    return homes
      .placesOf(id)
      .filter((document) => vms.getIn(document, id))
      .map(homeOf)
  }

  /** Waits until every assigned machine is on both nodes of its region, and on no other. */
  async atHome(): Promise<void> {
    await this.settled()
    await this.until(async () => {
      const { vms, incomplete } = await this.finish(
        gatherCluster(this.host('eu1')).listVms({ limit: 1_000, partial: true }),
      )
      const isAtHome = (id: string, region: string, node: string): boolean => {
        const { homes } = runningOf(this.host(node))
        const expected = regionOf(node) === region ? region : ''
        return this.homesAt(node, id).map(String).join() === expected && homeOf(homes.documentOf(id)) === region
      }
      return !incomplete && vms.every(({ id, region }) => !region || NODES.every((node) => isAtHome(id, region, node)))
    }, 'all machines are in their regions')
  }
}
