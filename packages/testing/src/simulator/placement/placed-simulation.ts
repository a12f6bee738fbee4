/** One run with placement: users write while operators move documents and faults are injected. Then the faults stop. */
import type { PlacedOutput } from '@joinery/sync/placement'
import { MessageReader } from '@joinery/sync/replication'
import { type SeededRandom, seededRandom } from '../../random.ts'
import { Checkers } from '../checkers.ts'
import { each, type Fault, losses, pick } from '../faults.ts'
import { digestKey, type RunOptions, replayCommand } from '../run.ts'
import { SimSigners } from '../sim-signers.ts'
import type { SimulationOptions, SimulationReport } from '../simulation-types.ts'
import { JOINS, Operator } from './operator.ts'
import { PlacedCluster } from './placed-cluster.ts'
import type { PlacedSimNode } from './placed-node.ts'
import { checkOutput, checkPromises, checkReads, checkSettled, holdersOf } from './placement-checks.ts'
import { placementScenarios } from './placement-scenarios.ts'
import { checkLosses } from './roster-checks.ts'
import { checkStock, planStock } from './stock.ts'
import { Users } from './users.ts'
import { checkWatches, planWatches } from './watch-checks.ts'

const defaults = { mode: 'safety', nodes: 5, regions: 2, loss: 0, documents: 15, operations: 150, seconds: 60 } as const

const STEP_MS = 1_000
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
      observe: (node, output) => this.#observe(node, output),
    })
    this.#users = new Users(this.#cluster, seededRandom(seed ^ 0x0f0f), documents, this.#fail)
    this.#operator = new Operator(this.#cluster, seededRandom(seed ^ 0x0707), copies)
  }

  run(): SimulationReport {
    const cluster = this.#cluster
    this.#suffer(this.#options.seconds * 1000)
    cluster.network.heal()
    for (const node of cluster.nodes) if (!node.isUp) node.start()
    const convergedMs = this.#settle()
    const mayStrand = this.#faults.length > 0 || this.#options.loss > 0
    for (const problem of [...checkStock(cluster, mayStrand), ...checkWatches(cluster, this.#users)])
      this.#fail(problem)
    this.#settle()
    this.#checkEnd()
    if (this.#checkers.failures.length === 0) this.#loseDisk()
    return this.#report(convergedMs)
  }

  #checkEnd(): void {
    const cluster = this.#cluster
    const { schedule, network, nodes } = cluster
    for (const problem of [...checkPromises(cluster, this.#users), ...checkSettled(cluster), ...checkLosses(cluster)])
      this.#fail(problem)
    if (this.#signers !== undefined) this.#checkers.signed(nodes, this.#signers.of('nobody'))
    checkReads(cluster, pick(this.#random, cluster.serving), this.#fail)
    const before = network.counted.messages
    schedule.runUntil(schedule.nowMs + DRAIN_MS)
    if (nodes.some((node) => cluster.isBusy(node))) this.#fail('a request was never completed')
    this.#checkers.traffic(network.counted.messages - before, nodes.length, DRAIN_MS, MESSAGES_PER_SECOND_MAX.settled)
  }

  /** Destroys a disk, unless it has the only copy of a document. Its node is retired, or returns with an empty one. */
  #loseDisk(): void {
    const cluster = this.#cluster
    const node = pick(this.#random, cluster.serving)
    const isOnlyHere = (document: string): boolean => holdersOf(cluster, document).every((holder) => holder === node)
    if (cluster.serving.length < 3 || cluster.documents.some(isOnlyHere)) return
    if (this.#random.below(2) === 0) node.discard()
    else node.replaceDisk(cluster.serving.filter((other) => other !== node))
    this.#operator.tidy()
    this.#settle()
    this.#checkEnd()
  }

  /** Runs the phase with writes, changes of the placement and faults. */
  #suffer(endMs: number): void {
    const { schedule, network, nodes } = this.#cluster
    const world = {
      schedule,
      network,
      nodes,
      endMs,
      random: this.#random,
      excuse: noDamage,
      forget: noDamage,
      write: noDamage,
    }
    for (const fault of [...this.#faults, losses(this.#options.loss)]) fault(world)
    this.#operator.plan(endMs)
    this.#users.plan(this.#options.operations, endMs)
    planStock(this.#cluster, seededRandom(this.#options.seed ^ 0x0c0c), endMs)
    planWatches(this.#cluster, this.#users)
    while (schedule.nowMs < endMs) {
      schedule.runUntil(schedule.nowMs + STEP_MS)
      for (const node of this.#cluster.nodes) {
        this.#checkers.bounds(node)
        if (this.#random.below(30) === 0 && node.placed?.status()?.handOver.remaining) this.#interrupt(node)
      }
    }
    // A shorter run has as many changes of the placement, and so needs as many messages.
    const ms = Math.max(endMs, defaults.seconds * 1000)
    this.#checkers.traffic(network.counted.messages, nodes.length, ms, MESSAGES_PER_SECOND_MAX.moving)
  }

  #observe(node: PlacedSimNode, output: PlacedOutput): void {
    for (const problem of checkOutput(node, output)) this.#fail(problem)
    if (output.type === 'drop' && this.#random.below(10) === 0) this.#interrupt(node)
  }

  /** Crashes or isolates a node that is handing documents over, or one of their new owners. */
  #interrupt(giver: PlacedSimNode): void {
    const { schedule, network, nodes } = this.#cluster
    if (this.#faults.length === 0 || schedule.nowMs >= this.#options.seconds * 1000) return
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
      const [problem] = checkSettled(this.#cluster)
      if (problem === undefined) return ms
      if (ms % TIDY_MS === 0) this.#operator.tidy()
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
