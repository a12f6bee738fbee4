/** One run with placement: users write while operators move documents and faults are injected. Then the faults stop. */
import type { PlacedOutput } from '@joinery/sync/placement'
import { durableRosterOf, MessageReader } from '@joinery/sync/replication'
import { type SeededRandom, seededRandom } from '../../random.ts'
import { Checkers } from '../checkers.ts'
import { disorder, each, type Fault, losses, pick } from '../faults.ts'
import { digestKey, type RunOptions, replayCommand } from '../run.ts'
import { SimSigners } from '../sim-signers.ts'
import type { SimulationOptions, SimulationReport } from '../simulation-types.ts'
import { JOINS, Operator } from './operator.ts'
import { PlacedCluster } from './placed-cluster.ts'
import type { PlacedSimNode } from './placed-node.ts'
import { checkOutput, checkPromises, checkReads, checkSettled, holdersOf } from './placement-checks.ts'
import { placementScenarios } from './placement-scenarios.ts'
import { checkCollected, Recycling } from './recycling.ts'
import { checkLosses } from './roster-checks.ts'
import { checkStock, planStock } from './stock.ts'
import { Users } from './users.ts'
import { checkWatches, planWatches } from './watch-checks.ts'

const defaults = { mode: 'safety', nodes: 5, regions: 2, loss: 0, documents: 15, operations: 150, seconds: 60 } as const

const STEP_MS = 1_000
/** The share of messages that are lost while tombstones are removed, so that some nodes lack them. */
const RECYCLING_LOSS = 0.15
/** The time limit for all hand-overs to finish after the faults end. */
const SETTLED_WITHIN_MS = 240_000
/** Operators look at a cluster that has not settled at this interval. */
const TIDY_MS = 60_000
/** Every request, delayed message and planned action is over within this time. */
const DRAIN_MS = 12_000
/** Per node. Each change of the placement makes every node call every other, and lost calls are repeated. */
const MESSAGES_PER_SECOND_MAX = { moving: 150, settled: 20 }

export class PlacedSimulation {
  readonly #options: RunOptions
  readonly #random: SeededRandom
  readonly #faults: readonly Fault[]
  readonly #signers: SimSigners | undefined
  readonly #checkers: Checkers
  readonly #cluster: PlacedCluster
  readonly #users: Users
  readonly #operator: Operator
  /** Takes the place of the users' short-lived documents, whose checks rely on permanent tombstones. */
  readonly #recycling: Recycling | undefined
  /** The end of the current phase with faults. */
  #healedMs = 0
  readonly #fail = (what: string): void => this.#checkers.fail(what)

  constructor(options: SimulationOptions & { readonly copies: number }) {
    this.#options = { ...defaults, ...options }
    const { seed, scenario, mode, nodes, documents } = this.#options
    const { copies } = options
    const found = placementScenarios[scenario]
    if (found === undefined)
      throw new Error(`no scenario ${scenario}; there are: ${Object.keys(placementScenarios).join(', ')}`)
    if (mode !== 'safety') throw new Error(`expected safety mode for a simulation with copies, got ${mode}`)
    if (!Number.isInteger(copies) || copies < 1)
      throw new Error(`expected a positive whole number of copies, got ${copies}`)
    this.#faults = found.faults
    this.#random = seededRandom(seed)
    if (found.intruders !== undefined)
      this.#signers = new SimSigners(Array.from({ length: nodes + JOINS }, (_, i) => `n${i}`))
    this.#checkers = new Checkers(new MessageReader(digestKey), this.#signers !== undefined)
    this.#cluster = new PlacedCluster({
      ...this.#options,
      signers: this.#signers,
      writeFailures: 0.02,
      keepDeletedMs: found.keepDeletedMs,
      observe: (node, output) => this.#observe(node, output),
    })
    if (found.keepDeletedMs !== undefined) this.#recycling = new Recycling(this.#cluster, seededRandom(seed ^ 0x0303))
    const counts = { lasting: documents, shortLived: this.#recycling ? 0 : documents }
    this.#users = new Users(this.#cluster, seededRandom(seed ^ 0x0f0f), counts, this.#fail)
    this.#operator = new Operator(this.#cluster, seededRandom(seed ^ 0x0707), copies)
  }

  run(): SimulationReport {
    const cluster = this.#cluster
    const durationMs = this.#options.seconds * 1000
    this.#move(durationMs)
    const convergedMs = this.#settle()
    if (this.#recycling !== undefined) this.#recycle(this.#recycling, durationMs)
    const mayStrand = this.#faults.length > 0 || this.#options.loss > 0
    for (const problem of [...checkStock(cluster, mayStrand), ...checkWatches(cluster, this.#users)])
      this.#fail(problem)
    this.#settle()
    this.#checkEnd()
    if (this.#checkers.failures.length > 0) return this.#report(convergedMs)
    if (this.#recycling === undefined) this.#loseDisk()
    else this.#returnOutcast(this.#recycling)
    return this.#report(convergedMs)
  }

  #checkEnd(): void {
    const cluster = this.#cluster
    const { schedule, network, nodes } = cluster
    for (const problem of [...checkPromises(cluster, this.#users), ...this.#unsettled(), ...checkLosses(cluster)])
      this.#fail(problem)
    for (const problem of this.#recycling?.checkPromises() ?? []) this.#fail(problem)
    if (this.#signers !== undefined) this.#checkers.signed(nodes, this.#signers.of('nobody'))
    checkReads(cluster, pick(this.#random, cluster.serving), this.#fail)
    const before = network.counted.messages
    schedule.runUntil(schedule.nowMs + DRAIN_MS)
    if (nodes.some((node) => cluster.isBusy(node))) this.#fail('a request was never completed')
    this.#checkers.traffic(network.counted.messages - before, nodes.length, DRAIN_MS, MESSAGES_PER_SECOND_MAX.settled)
  }

  /** Picks a node that the cluster can do without, because it has the only copy of no document. */
  #dispensable(): PlacedSimNode | undefined {
    const cluster = this.#cluster
    const node = pick(this.#random, cluster.serving)
    const isOnlyHere = (document: string): boolean => holdersOf(cluster, document).every((holder) => holder === node)
    return cluster.serving.length < 3 || cluster.documents.some(isOnlyHere) ? undefined : node
  }

  /** Destroys a disk. Its node is retired, or returns with an empty one. */
  #loseDisk(): void {
    const cluster = this.#cluster
    const node = this.#dispensable()
    if (node === undefined) return
    if (this.#random.below(2) === 0) node.discard()
    else node.replaceDisk(cluster.serving.filter((other) => other !== node))
    this.#operator.tidy()
    this.#settle()
    this.#checkEnd()
  }

  /** Forgets a node, deletes documents that it has, and starts it again when their tombstones are gone. */
  #returnOutcast(recycling: Recycling): void {
    const cluster = this.#cluster
    recycling.writeAll()
    this.#settle()
    const node = this.#dispensable()
    if (node === undefined) return
    const epoch = node.placed?.collection().epoch
    this.#operator.castOut(node)
    this.#settle()
    recycling.deleteAll()
    this.#settle()
    node.start()
    for (const other of cluster.nodes)
      other.handle({ type: 'peer', node: node.name, region: node.region, address: node.name })
    this.#settle()
    const hasMissed = cluster.nodes[0]?.placed?.collection().epoch !== epoch
    if (hasMissed && durableRosterOf(node.engine as object)?.state !== 'fenced')
      this.#fail(`${node.name} is not fenced`)
    this.#checkEnd()
  }

  *#unsettled(): Iterable<string> {
    yield* checkSettled(this.#cluster)
    if (this.#recycling !== undefined) yield* checkCollected(this.#cluster)
  }

  /** Runs the phase with writes, changes of the placement and faults. */
  #move(endMs: number): void {
    const { network, nodes } = this.#cluster
    this.#inject([...this.#faults, losses(this.#options.loss)], endMs)
    this.#operator.plan(endMs)
    this.#users.plan(this.#options.operations, endMs)
    this.#recycling?.plan(endMs)
    planStock(this.#cluster, seededRandom(this.#options.seed ^ 0x0c0c), endMs)
    planWatches(this.#cluster, this.#users)
    this.#suffer()
    // A shorter run has as many changes of the placement, and so needs as many messages.
    const ms = Math.max(endMs, defaults.seconds * 1000)
    this.#checkers.traffic(network.counted.messages, nodes.length, ms, MESSAGES_PER_SECOND_MAX.moving)
  }

  /** Runs a phase without hand-overs, which hold up the removal of tombstones. */
  #recycle(recycling: Recycling, durationMs: number): void {
    this.#inject([disorder, losses(RECYCLING_LOSS)], this.#cluster.schedule.nowMs + durationMs)
    recycling.plan(durationMs)
    this.#suffer()
    this.#settle()
  }

  #inject(faults: readonly Fault[], endMs: number): void {
    const { schedule, network, nodes } = this.#cluster
    const world = { schedule, network, nodes, endMs, random: this.#random }
    for (const fault of faults) fault({ ...world, excuse: noDamage, forget: noDamage, write: noDamage })
    this.#healedMs = endMs
  }

  /** Runs until the faults end. */
  #suffer(): void {
    const cluster = this.#cluster
    const { schedule } = cluster
    while (schedule.nowMs < this.#healedMs) {
      schedule.runUntil(schedule.nowMs + STEP_MS)
      for (const problem of this.#recycling?.checkDisks() ?? []) this.#fail(problem)
      for (const node of cluster.nodes) {
        this.#checkers.bounds(node)
        if (this.#random.below(30) === 0 && node.placed?.status()?.handOver.remaining) this.#interrupt(node)
      }
    }
    cluster.network.heal()
    for (const node of cluster.nodes) if (!node.isUp) node.start()
  }

  get #isSuffering(): boolean {
    return this.#cluster.schedule.nowMs < this.#healedMs
  }

  #observe(node: PlacedSimNode, output: PlacedOutput): void {
    for (const problem of checkOutput(node, output)) this.#fail(problem)
    if (output.type === 'collect')
      for (const { document } of output.lives) this.#recycling?.collected(document, this.#isSuffering)
    if ((output.type === 'drop' || output.type === 'store-epoch') && this.#random.below(10) === 0) this.#interrupt(node)
  }

  /** Crashes or isolates a node in the middle of a hand-over or a collection, or a new owner of its documents. */
  #interrupt(giver: PlacedSimNode): void {
    const { schedule, network, nodes } = this.#cluster
    if (this.#faults.length === 0 || !this.#isSuffering) return
    const random = this.#random
    const takers = giver.placed?.status()?.handOver.to ?? []
    const node =
      random.below(2) === 0 ? giver : pick(random, [giver, ...nodes.filter(({ name }) => takers.includes(name))])
    const fromMs = random.below(500)
    const untilMs = fromMs + random.below(4_000)
    if (random.below(3) === 0) {
      schedule.after(fromMs, () => each([node], nodes, (a, b) => network.cut(a, b)))
      schedule.after(untilMs, () => each([node], nodes, (a, b) => network.mend(a, b)))
    } else {
      schedule.after(fromMs, () => node.crash())
      schedule.after(untilMs, () => node.isUp || node.start())
    }
  }

  /** Waits until every document is where it belongs. Returns how long that took. */
  #settle(): number {
    const { schedule } = this.#cluster
    const fromMs = schedule.nowMs
    for (let ms = DRAIN_MS; ms < SETTLED_WITHIN_MS; ms += STEP_MS) {
      schedule.runUntil(fromMs + ms)
      const [problem] = this.#unsettled()
      if (problem === undefined) return ms
      if (ms % TIDY_MS !== 0) continue
      this.#operator.tidy()
      if (this.#recycling !== undefined) this.#operator.unblockCollection()
    }
    return SETTLED_WITHIN_MS
  }

  #report(convergedMs: number): SimulationReport {
    const { seed, scenario, mode, nodes } = this.#options
    const { messages, bytes, lost } = this.#cluster.network.counted
    const { operations } = this.#users
    return {
      seed,
      scenario,
      mode,
      nodes,
      failures: this.#checkers.failures,
      operations: operations.length,
      acknowledged: operations.filter(({ state }) => state === 'acknowledged').length,
      forks: this.#cluster.nodes[0]?.engine?.forks().length ?? 0,
      harms: {},
      convergedMs,
      messages,
      bytes,
      lost,
      trace: this.#cluster.trace.text,
      replay: replayCommand(this.#options),
    }
  }
}

function noDamage(): never {
  throw new Error('simulations with placement do not support faults that damage or restore disks')
}
