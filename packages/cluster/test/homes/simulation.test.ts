// Integration test: many random histories.
/** Machines that migrate between regions under writes, faults and changes of the rule. A single node is the oracle. */

import { isDeepStrictEqual } from 'node:util'
import { historyRuns, historySeed } from '@joinery/testing'
import { expect, test } from 'vitest'
import { runningOf } from '../../src/cluster.ts'
import {
  type Cluster,
  clusterSharding,
  clusterTokens,
  type GatheredCluster,
  gatherCluster,
  type Vm,
} from '../../src/index.ts'
import { vmOf } from '../../src/view/vms.ts'
import { code } from '../clusters.ts'
import { NODES, regionOf, World } from './world.ts'

const SEEDS = Array.from({ length: Math.ceil(historyRuns / 100) }, (_, i) => historySeed + i)
const STEPS = 80
/** These machines are never removed, so a list that does not say otherwise must have them. */
const LASTING = Array.from({ length: 8 }, (_, i) => `old${i}`)
const IDS = [...LASTING, 'new0', 'new1', 'new2']

const comparable = (vm: Vm | undefined) => vm && { ...vm, createdAt: '', updatedAt: '' }

class History {
  readonly world: World
  readonly oracle: Cluster
  /** The token of the last write to each machine. Writes wait for it, so that they are never concurrent. */
  readonly #tokens = new Map<string, string>()
  /** Machines with a write that may or may not have happened. */
  readonly unsure: Set<string> = new Set()
  #down: string | undefined

  constructor(world: World, oracle: Cluster) {
    this.world = world
    this.oracle = oracle
  }

  async step(): Promise<void> {
    const { world } = this
    const choice = world.random.below(22)
    if (choice < 10) await this.#write()
    else if (choice < 13) await this.#read()
    else if (choice < 16) await this.#list()
    else if (choice < 17) await this.stopOrStart()
    else if (choice < 18) this.#cutOrHeal()
    else if (choice < 19) await this.#changeRule()
    else await world.pass(world.random.below(2_000))
  }

  get isDown(): boolean {
    return this.#down !== undefined
  }

  async stopOrStart(): Promise<void> {
    const node = this.#down
    this.#down = node === undefined ? this.world.pick(NODES) : undefined
    if (node === undefined) await this.world.stop(this.#down as string)
    else await this.world.start(node, regionOf(node))
  }

  #cutOrHeal(): void {
    const isCut = this.world.random.below(3) === 0
    this.world.drops = (to, _, from) => isCut && regionOf(to) !== regionOf(from)
  }

  async #changeRule(): Promise<void> {
    const { world } = this
    const rule = { copies: world.pick([1, 2]), ownRegion: world.random.below(3) > 0 }
    await world.finish(clusterSharding(world.pick(world.hosts)).change({ kind: 'place', rule }))
  }

  #run<T>(id: string, operation: (cluster: GatheredCluster) => Promise<T>) {
    const cluster = this.world.pick(this.world.hosts)
    const options = { after: this.#tokens.get(id), scope: { vms: [id] } }
    return this.world.finish(
      clusterTokens(cluster).run((context) => operation(gatherCluster(cluster, context)), options),
    )
  }

  #operation(id: string): (cluster: GatheredCluster) => Promise<unknown> {
    const { world } = this
    const [choice, node, number] = [world.random.below(10), world.pick(NODES), world.random.below(3)]
    if (choice < 3 || !this.oracle.getVm(id))
      return (to) => to.updateVm(id, { metadata: { [`key${number}`]: choice || null } })
    if (choice < 5) return (to) => to.tagVm(id, number === 0 ? { remove: ['old'] } : { add: ['old', `tag${number}`] })
    return choice < 8 || LASTING.includes(id) ? (to) => to.assignVm(id, node) : (to) => to.removeVm(id)
  }

  async #write(): Promise<void> {
    const id = this.world.pick(IDS)
    if (this.unsure.has(id)) return
    const operation = this.#operation(id)
    const writing = this.#run(id, operation)
    const refusal = await code(writing)
    if (refusal === undefined) {
      this.#tokens.set(id, (await writing).token)
      await this.world.finish(operation(gatherCluster(this.oracle)))
    } else {
      expect(refusal).toMatch(/^(PLACEMENT|TOKEN)_/)
      if (refusal === 'PLACEMENT_UNCONFIRMED') this.unsure.add(id)
    }
  }

  async #read(): Promise<void> {
    const id = this.world.pick(IDS)
    const reading = this.#run(id, (cluster) => cluster.getVm(id))
    const refusal = await code(reading)
    if (refusal !== undefined) expect(refusal).toMatch(/^(PLACEMENT|TOKEN)_/)
    else if (!this.unsure.has(id)) expect(comparable((await reading).value)).toEqual(comparable(this.oracle.getVm(id)))
  }

  async #list(): Promise<void> {
    const { world } = this
    const listing = gatherCluster(world.pick(world.hosts)).listVms({ prefix: 'old', partial: true })
    const { vms, incomplete } = await world.finish(listing)
    if (incomplete === undefined) expect(vms.map(({ id }) => id)).toEqual(LASTING)
    const stats = await world.finish(gatherCluster(world.pick(world.hosts)).stats({ partial: true }))
    if (stats.incomplete === undefined) expect(stats.cluster.vms).toBeGreaterThanOrEqual(LASTING.length)
  }
}

test.each(SEEDS)(
  'every machine ends in its region, as the oracle has it (seed %i)',
  async (seed) => {
    const world = new World(seed)
    await world.fill(LASTING)
    const oracle = await world.unsharded()
    for (const node of NODES) await world.finish(oracle.updateNode(node, { region: regionOf(node) }))
    for (const { id, nodeId } of world.host('eu1').listVms().vms) {
      await world.finish(oracle.updateVm(id, { status: 'running', tags: ['old'] }))
      await world.finish(oracle.assignVm(id, nodeId as string))
    }
    const history = new History(world, oracle)
    await world.place()
    world.loss = world.pick([0, 2, 5])
    for (let step = 0; step < STEPS; step += 1) await history.step()
    if (history.isDown) await history.stopOrStart()
    world.loss = 0
    world.drops = () => false
    await world.settled()
    await world.place()
    await world.atHome()
    const copiesOf = (id: string) =>
      world.hosts
        .map(runningOf)
        .filter(({ gatherer, vms }) => gatherer.holds(vms.documentOf(id)))
        .map((each) => vmOf(each, id))
    const haveConverged = (id: string) => copiesOf(id).every((copy, _, [first]) => isDeepStrictEqual(copy, first))
    await world.until(() => IDS.every(haveConverged), 'the owners agree')
    await world.atHome()
    await world.atHome()

    const sure = (vms: readonly Vm[]) => vms.filter(({ id }) => !history.unsure.has(id)).map(comparable)
    for (const cluster of world.hosts) {
      const { vms } = await world.finish(gatherCluster(cluster).listVms())
      expect(sure(vms)).toEqual(sure(oracle.listVms().vms))
      for (const vm of vms) expect(await world.finish(gatherCluster(cluster).getVm(vm.id))).toEqual(vm)
    }
  },
  120_000,
)
