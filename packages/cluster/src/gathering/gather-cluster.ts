/** Sends each read and write of machines to the owners of their shards, and merges the results. */
import { compareIds } from '@joinery/http'
import type { EditOptions, GatherOptions, MaybeIncomplete, Sharding, TokenContext } from '@joinery/node'
import { type Gatherer, type Procedure, viewPlacement } from '@joinery/node/internal'
import { type Cluster, runningOf } from '../cluster.ts'
import { homeOf } from '../homes/names.ts'
import { homeRules } from '../homes/rules.ts'
import type { ClusterRecord } from '../inventory/records.ts'
import { checkId, vmFields } from '../model/checks.ts'
import type { Vm, VmFilter } from '../model/types.ts'
import { conflictsOf } from '../running-cluster.ts'
import { byName } from '../view/conflicts.ts'
import { countByNode } from '../view/vms.ts'
import { askOwners, type Errand, type ForMachines } from './machine-operations.ts'
import { type Operations, vmIn } from './operations.ts'
import type { GatheredCluster } from './types.ts'

/** Returns the controls of a cluster's shards. Throws `PLACEMENT_INVALID` unless it was created with `placement`. */
export function clusterSharding(cluster: Cluster): Sharding {
  const { node, gatherer } = runningOf(cluster)
  return viewPlacement(gatherer, homeRules(node))
}

/**
 * Returns a started cluster that answers for all machines, whichever nodes store them. Within
 * `clusterTokens(cluster).run`, pass the context that the operation receives.
 */
export function gatherCluster(cluster: Cluster, context?: TokenContext): GatheredCluster {
  return new Gathering(cluster, context)
}

export class Gathering implements GatheredCluster {
  readonly cluster: Cluster
  readonly #context: TokenContext | undefined

  constructor(cluster: Cluster, context: TokenContext | undefined) {
    this.cluster = cluster
    this.#context = context
  }

  get #operations(): Operations {
    return runningOf(this.cluster).operations
  }

  get #gatherer(): Gatherer {
    return runningOf(this.cluster).gatherer
  }

  getVm: GatheredCluster['getVm'] = async (id) => (await this.#ask(this.#operations.get, id, null))[0]

  explainVm: GatheredCluster['explainVm'] = async (id) => await this.#ask(this.#operations.explain, id, null)

  updateVm: GatheredCluster['updateVm'] = async (id, fields, options = {}) => {
    if (this.#gatherer.isSharded) {
      // The owner could not see what is lost in JSON.
      checkId('virtual machine', id, this.cluster.limits)
      vmFields(fields, this.cluster.limits)
    }
    return await this.#ask(this.#operations.update, id, { fields, options })
  }

  tagVm: GatheredCluster['tagVm'] = async (id, changes, options = {}) =>
    await this.#ask(this.#operations.tag, id, { changes, options })

  removeVm: GatheredCluster['removeVm'] = async (id, options = {}) =>
    await this.#ask(this.#operations.remove, id, { options })

  assignVm: GatheredCluster['assignVm'] = async (id, node, options = {}) =>
    await this.#ask(this.#operations.assign, id, { node, options })

  migrateVm: GatheredCluster['migrateVm'] = async (id, from, node, options = {}) =>
    await this.#ask(this.#operations.assign, id, { node, from, options })

  listVms: GatheredCluster['listVms'] = async ({ partial, ...filter } = {}) => {
    if (!this.#gatherer.isSharded) return this.cluster.listVms(filter)
    const { answers, ...gaps } = await this.#pages(filter, partial)
    const { homes } = runningOf(this.cluster)
    const found = new Map<string, Vm>()
    // A machine that is moving can be in two documents, and its home decides.
    for (const { result, documents } of answers) {
      const held = new Set(documents)
      for (const vm of result.vms) if (!found.has(vm.id) || held.has(homes.documentOf(vm.id))) found.set(vm.id, vm)
    }
    const { natural, limit = this.cluster.limits.pageSizeDefault } = filter
    const all = [...found.values()].sort((a, b) => (natural ? compareIds(a.id, b.id) : a.id < b.id ? -1 : 1))
    const vms = all.slice(0, limit)
    const next =
      all.length > limit || answers.some(({ result }) => result.next !== undefined) ? vms.at(-1)?.id : undefined
    return { vms, ...(next !== undefined && { next }), ...gaps }
  }

  listNodes: GatheredCluster['listNodes'] = async (options) => {
    if (!this.#gatherer.isSharded) return { nodes: this.cluster.listNodes() }
    const { assigned, gaps } = await this.#counts(options)
    return { nodes: runningOf(this.cluster).nodes.list(assigned), ...gaps }
  }

  conflicts: GatheredCluster['conflicts'] = async (options) => {
    if (!this.#gatherer.isSharded) return { conflicts: this.cluster.conflicts() }
    const { results, ...gaps } = await this.#fromAll(this.#operations.conflicts, null, options)
    return { conflicts: [...this.#commonConflicts(), ...results.flat()].sort(byName), ...gaps }
  }

  stats: GatheredCluster['stats'] = async (options) => {
    const stats = await this.cluster.stats()
    if (!this.#gatherer.isSharded) return stats
    const { vms, assigned, results, gaps } = await this.#counts(options)
    const counts = {
      vms,
      assignments: sum([...assigned.values()]),
      conflicts: this.#commonConflicts().length + sum(results.map(({ conflicts }) => conflicts)),
    }
    const digest = this.#gatherer.digests.digestWith(results.map((each) => each.digest))
    return { ...stats, cluster: { ...stats.cluster, ...counts }, digest, ...gaps }
  }

  watch: GatheredCluster['watch'] = (watcher) => this.#operations.follower.watch(watcher)

  /** Returns those of the machines that exist. */
  async getVms(ids: readonly string[]): Promise<ReadonlyMap<string, Vm>> {
    const found = await this.#askEach({ procedure: this.#operations.get, ids, inputFor: () => null })
    return new Map(found.flat().map((vm) => [vm.id, vm]))
  }

  /** Writes valid records of distinct machines. */
  async writeVms(all: readonly ClusterRecord[], options: EditOptions): Promise<void> {
    await this.#settleNew(all)
    const byId = new Map(all.map((record) => [record.id, record]))
    const inputFor = (ids: readonly string[]) => ({ records: ids.flatMap((id) => byId.get(id) ?? []), options })
    await this.#askEach({ procedure: this.#operations.writeMany, ids: [...byId.keys()], inputFor })
  }

  async removeVms(ids: readonly string[], options: EditOptions): Promise<void> {
    await this.#askEach({ procedure: this.#operations.removeMany, ids, inputFor: () => ({ options }) })
  }

  /** Gives new machines the home of their node, so that their values never reach another region. */
  async #settleNew(all: readonly ClusterRecord[]): Promise<void> {
    const { homes, assignments } = runningOf(this.cluster)
    const places = new Map(all.map(({ id, nodeId }) => [id, nodeId ? homes.birthplaceOf(id, nodeId) : undefined]))
    const homeless = [...places.keys()].filter((id) => places.get(id) !== undefined)
    const existing = await this.getVms(homeless)
    const ids = homeless.filter((id) => !existing.has(id))
    if (ids.length > 0) await assignments.edit(ids, (id) => new Map([['home', homeOf(places.get(id) as string)]]), {})
  }

  /** Throws `PLACEMENT_LOST` for a machine of which only the assignment is left, while a loss is reported. */
  async #requireNotLost(id: string): Promise<void> {
    const { gatherer, assignments } = runningOf(this.cluster)
    if (gatherer.incomplete([], true).incomplete === undefined || assignments.get(id)?.node === undefined) return
    if (!(await this.getVms([id])).has(id)) gatherer.requireNoLoss()
  }

  #commonConflicts() {
    return conflictsOf(runningOf(this.cluster)).filter((conflict) => vmIn(conflict) === undefined)
  }

  async #ask<A, R>(procedure: ForMachines<A, R>, id: string, input: A): Promise<R> {
    await this.#requireNotLost(id)
    return (await this.#askEach({ procedure, ids: [id], inputFor: () => input }))[0] as R
  }

  #askEach<A, R>(errand: Omit<Errand<A, R>, 'context'>): Promise<R[]> {
    return askOwners(runningOf(this.cluster), { ...errand, context: this.#context })
  }

  /** Asks a second time if a machine may have moved between two answers, and so be in neither. */
  async #pages(filter: VmFilter, partial = false) {
    const { gatherer, homes, operations } = runningOf(this.cluster)
    const ask = () => gatherer.gather(operations.list, homes.documentsFor(filter), () => filter, this.#context)
    const first = await ask()
    const passes = first.answers.some(({ result }) => result.isUnsettled) ? [first, await ask()] : [first]
    const unanswered = passes.flatMap((pass) => pass.unanswered)
    return { answers: passes.flatMap((pass) => pass.answers), ...gatherer.incomplete(unanswered, partial) }
  }

  /** While machines move, counts their ids. Like a list, it asks twice, so that none is missed between two answers. */
  async #counts(options: GatherOptions | undefined) {
    const { results, ...gaps } = await this.#fromAll(this.#operations.count, null, options)
    if (results.some(({ isUnsettled }) => isUnsettled)) {
      const ask = () => this.#fromAll(this.#operations.ids, null, options)
      const [{ results: first, ...early }, { results: second, ...late }] = [await ask(), await ask()]
      const ids = new Set([...first, ...second].flat())
      const assigned = countByNode(runningOf(this.cluster), ids)
      return { vms: ids.size, assigned, results, gaps: { ...gaps, ...early, ...late } }
    }
    const assigned = new Map<string, number>()
    for (const [node, count] of results.flatMap((each) => each.assigned)) {
      assigned.set(node, count + (assigned.get(node) ?? 0))
    }
    return { vms: sum(results.map(({ vms }) => vms)), assigned, results, gaps }
  }

  async #fromAll<A, R>(
    procedure: Procedure<A, R>,
    argument: A,
    { partial = false }: GatherOptions = {},
  ): Promise<{ readonly results: readonly R[] } & MaybeIncomplete> {
    const gatherer = this.#gatherer
    const documents = [...gatherer.view.documents]
    const { answers, unanswered } = await gatherer.gather(procedure, documents, () => argument, this.#context)
    return { results: answers.map(({ result }) => result), ...gatherer.incomplete(unanswered, partial) }
  }
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0)
}
