/**
 * One simulation run: users write to nodes with the production engine while faults are injected, then the faults stop.
 * The run is determined by its seed, so failures are reproducible.
 *
 * - Safety mode: all nodes recover, and must converge with every guarantee intact.
 * - Liveness mode: only a majority recovers, and must still converge in bounded time.
 */
import { MessageReader } from '@joinery/sync/replication'
import { type SeededRandom, seededRandom } from '../random.ts'
import { Checkers, knowSameForks } from './checkers.ts'
import { losses } from './faults.ts'
import { Intruder } from './intruder.ts'
import { Network } from './network.ts'
import { PlacedSimulation } from './placement/placed-simulation.ts'
import { actorIds, digestKey, type RunOptions, replayCommand, Trace } from './run.ts'
import { scenarios } from './scenarios.ts'
import { Schedule } from './schedule.ts'
import { SimNode } from './sim-node.ts'
import { SimSigners } from './sim-signers.ts'
import type { SimulationOptions, SimulationReport } from './simulation-types.ts'
import { Workload } from './workload.ts'

/** The mean interval between harmful messages from a malicious member. */
const HARM_MS = 700

/** The time limit for nodes to converge after the faults end. */
const CONVERGED_WITHIN_MS = 120_000
const STEP_MS = 100

/** Runs a cluster with simulated time, network and disks, injects faults, and reports any violated guarantee. */
export function simulate(options: SimulationOptions): SimulationReport {
  const { copies } = options
  return (copies === undefined ? new Simulation(options) : new PlacedSimulation({ ...options, copies })).run()
}

class Simulation {
  readonly #options: RunOptions
  readonly #random: SeededRandom
  readonly #schedule = new Schedule()
  readonly #network: Network
  readonly #workload: Workload
  readonly #checkers: Checkers
  readonly #nodes: SimNode[]
  readonly #intruders: Intruder[]
  /** Only set in scenarios with signed changes. */
  readonly #signers: SimSigners | undefined
  readonly #byName: ReadonlyMap<string, SimNode>
  readonly #newActorId = actorIds()
  /** The number of messages sent by honest nodes. */
  #sent = 0
  readonly #trace = new Trace()

  constructor(options: SimulationOptions) {
    const defaults = {
      mode: 'safety',
      nodes: 5,
      regions: 2,
      loss: 0,
      documents: 2,
      operations: 60,
      seconds: 30,
    } as const
    this.#options = { ...defaults, ...options }
    this.#random = seededRandom(options.seed)
    this.#network = new Network(this.#schedule, seededRandom(options.seed ^ 0x5eed), {
      faults: { loss: 0, bursts: 0, duplication: 0, lateness: 0, delayMs: { min: 20, max: 120 } },
      deliver: (from, to, bytes) => this.#deliver(from, to, bytes),
    })
    this.#workload = new Workload(seededRandom(options.seed ^ 0x0f0f), this.#options.documents)
    const { nodes } = this.#options
    const { intruders } = scenarios[options.scenario] ?? {}
    this.#checkers = new Checkers(new MessageReader(digestKey, options.compression), intruders !== undefined)
    const names = Array.from({ length: nodes + (intruders ?? 0) }, (_, i) => `n${i}`)
    if (intruders !== undefined) this.#signers = new SimSigners(names)
    const all = names.map((name, i) => this.#newNode(name, i))
    this.#nodes = all.slice(0, nodes)
    this.#byName = new Map(all.map((node) => [node.name, node]))
    this.#intruders = all.slice(nodes).map((node, i) => this.#newIntruder(node, i))
  }

  #newIntruder(node: SimNode, index: number): Intruder {
    this.#checkers.excused.add(node.name)
    return new Intruder({
      name: node.name,
      answer: (from, bytes) => node.handle({ type: 'message', from, bytes }),
      random: seededRandom(this.#options.seed * 17 + index),
      signing: (this.#signers as SimSigners).of(node.name),
      compression: this.#options.compression,
      digestKey,
      victims: this.#nodes.map(({ name }) => name),
      incarnations: [...this.#workload.incarnations, this.#workload.shortLived],
      send: (to, bytes) => this.#network.send(node.name, to, bytes),
      newActor: () => node.newActor(),
    })
  }

  #newNode(name: string, index: number): SimNode {
    const { regions, compression, limits, seed } = this.#options
    const engine = {
      digestKey,
      ...(compression && { compression }),
      ...(limits && { limits }),
      ...(this.#signers && { signing: this.#signers.of(name) }),
    }
    return new SimNode({
      name,
      region: `r${index % regions}`,
      schedule: this.#schedule,
      network: this.#network,
      random: seededRandom(seed * 31 + index),
      newActorId: () => this.#newActorId(name),
      engine,
      observe: (node, output) => this.#observe(node, output),
      disk: { latencyMs: 20, failures: 0.02 },
    })
  }

  #deliver(from: string, to: string, bytes: Uint8Array): void {
    this.#trace.note(bytes.length, this.#schedule.nowMs)
    const intruder = this.#intruders.find(({ name }) => name === to)
    if (intruder === undefined) this.#byName.get(to)?.handle({ type: 'message', from, bytes })
    else intruder.handle(from, bytes)
  }

  #observe(node: SimNode, output: Parameters<SimNodeObserver>[1]): void {
    this.#checkers.observe(node, output, this.#byName)
    if (output.type === 'send' && this.#nodes.includes(node)) this.#sent += 1
    if (output.type === 'admitted') {
      const operation = this.#workload.operations[output.ticket - 1]
      if (operation !== undefined) this.#checkers.admitted(node, operation.incarnation, output.headers)
      this.#workload.acknowledged(output.ticket)
    } else if (output.type === 'refused') this.#workload.refused(output.ticket)
  }

  run(): SimulationReport {
    this.#begin()
    const endMs = this.#options.seconds * 1000
    for (let atMs = STEP_MS; atMs <= endMs; atMs += STEP_MS) {
      this.#schedule.runUntil(atMs)
      for (const node of this.#nodes) this.#checkers.bounds(node)
    }
    const core = this.#heal()
    const convergedMs = this.#agree(core)
    this.#meetAgain(core)
    const asked = this.#intruders.reduce((sum, { flooded }) => sum + flooded, 0)
    this.#checkers.traffic(this.#sent - asked, this.#nodes.length, this.#schedule.nowMs)
    return this.#report(convergedMs, core[0]?.engine?.forks().length ?? 0)
  }

  /** Waits until all nodes agree, and checks the result. Returns how long that took. */
  #agree(core: readonly SimNode[]): number {
    const convergedMs = this.#converge(core)
    const { scrubSeconds } = scenarios[this.#options.scenario] ?? {}
    if (scrubSeconds !== undefined) {
      this.#schedule.runUntil(this.#schedule.nowMs + scrubSeconds * 1000)
      this.#converge(core)
    }
    this.#checkers.final(core, this.#workload)
    if (this.#signers !== undefined) this.#checkers.signed(core, this.#signers.of('nobody'))
    return convergedMs
  }

  #begin(): void {
    const { seconds, operations, scenario, loss } = this.#options
    const found = scenarios[scenario]
    if (found === undefined) throw new Error(`no scenario ${scenario}; there are: ${Object.keys(scenarios).join(', ')}`)
    const endMs = seconds * 1000
    const all = [...this.#byName.values()]
    for (const node of all) node.start(all.filter((other) => other !== node))
    for (const intruder of this.#intruders) {
      for (let atMs = 0; atMs < endMs; atMs += 1 + this.#random.below(2 * HARM_MS)) {
        this.#schedule.at(atMs, () => intruder.act())
      }
    }
    const faults = loss > 0 ? [...found.faults, losses(loss)] : found.faults
    for (const fault of faults) {
      fault({
        schedule: this.#schedule,
        network: this.#network,
        random: this.#random,
        nodes: this.#nodes,
        endMs,
        excuse: (node) => this.#checkers.excused.add(node.name),
        forget: (node) => this.#forget(node),
        write: (node) => node.isUp && this.#workload.perform(node),
      })
    }
    this.#planEnds(endMs)
    for (let i = 0; i < operations; i += 1) {
      this.#schedule.at(this.#random.below(endMs), () => {
        const up = this.#nodes.filter((node) => node.isUp)
        const node = up[this.#random.below(up.length)]
        if (node !== undefined) this.#workload.perform(node)
      })
    }
  }

  /** Exempts a restored node's past writes from checks, and its future writes if signed, as a fork discards them. */
  #forget(node: SimNode): void {
    this.#workload.forget(node)
    this.#checkers.restored.add(node.name)
    if (this.#signers !== undefined) this.#checkers.excused.add(node.name)
  }

  /** Schedules two nodes to delete a document, and others to write to it shortly before and after. */
  #planEnds(endMs: number): void {
    const atMs = this.#random.below(endMs)
    this.#schedule.at(atMs, () => {
      const up = this.#random.shuffle(this.#nodes.filter((node) => node.isUp))
      const [third, fourth] = up.slice(2)
      if (third !== undefined) this.#workload.performBeforeEnd(third)
      this.#workload.performEnds(up.slice(0, 2))
      const late = this.#random.below(1_000)
      this.#schedule.after(late, () => fourth?.isUp && this.#workload.performBeforeEnd(fourth))
    })
  }

  /** Ends the faults for all nodes or for a majority. Returns the nodes that must converge. */
  #heal(): SimNode[] {
    const { nodes, mode } = this.#options
    const core = mode === 'safety' ? this.#nodes : this.#random.shuffle(this.#nodes).slice(0, (nodes >> 1) + 1)
    if (mode === 'safety') this.#network.heal()
    else {
      for (const a of core) for (const b of core) this.#network.mend(a.name, b.name)
      for (const node of this.#nodes) if (!core.includes(node)) this.#abandon(node)
    }
    for (const node of core) if (!node.isUp) node.start()
    return core
  }

  /** Leaves a node broken: down, or cut off in one direction. */
  #abandon(node: SimNode): void {
    const way = this.#random.below(3)
    if (way === 0 && node.isUp) node.crash()
    for (const other of this.#nodes) {
      if (way === 1) this.#network.cut(node.name, other.name)
      if (way === 2) this.#network.cut(other.name, node.name)
    }
  }

  /** Waits until the nodes agree. Returns how long it took. */
  #converge(core: readonly SimNode[]): number {
    const from = this.#schedule.nowMs
    while (this.#schedule.nowMs < from + CONVERGED_WITHIN_MS) {
      this.#schedule.runUntil(this.#schedule.nowMs + STEP_MS)
      if (isQuiet(core) && (this.#signers === undefined || knowSameForks(core))) return this.#schedule.nowMs - from
    }
    this.#checkers.failures.push(`the nodes did not converge within ${CONVERGED_WITHIN_MS} ms`)
    return CONVERGED_WITHIN_MS
  }

  /** Checks that nodes which consider each other dead rediscover each other in time. */
  #meetAgain(core: readonly SimNode[]): void {
    const endMs = this.#schedule.nowMs + CONVERGED_WITHIN_MS
    while (!knowEachOther(core)) {
      if (this.#schedule.nowMs > endMs) {
        this.#checkers.failures.push('some running nodes are still considered dead by their peers')
        return
      }
      this.#schedule.runUntil(this.#schedule.nowMs + STEP_MS)
    }
  }

  #report(convergedMs: number, forks: number): SimulationReport {
    const { seed, scenario, mode, nodes } = this.#options
    const { messages, bytes, lost } = this.#network.counted
    const acknowledged = this.#workload.operations.filter(({ state }) => state === 'acknowledged').length
    return {
      seed,
      scenario,
      mode,
      nodes,
      failures: this.#checkers.failures,
      operations: this.#workload.operations.length,
      acknowledged,
      forks,
      harms: this.#harms(),
      convergedMs,
      messages,
      bytes,
      lost,
      trace: this.#trace.text,
      replay: replayCommand(this.#options),
    }
  }

  #harms(): Readonly<Record<string, number>> {
    const harms: Record<string, number> = {}
    for (const { done } of this.#intruders) {
      for (const [name, count] of done) harms[name] = (harms[name] ?? 0) + count
    }
    return harms
  }
}

function knowEachOther(nodes: readonly SimNode[]): boolean {
  return nodes.every(({ engine }) => {
    const members = engine?.members().filter(({ state }) => state === 'alive' || state === 'suspect')
    const up = new Set(members?.map(({ node }) => node))
    return nodes.every(({ name }) => up.has(name))
  })
}

type SimNodeObserver = ConstructorParameters<typeof SimNode>[0]['observe']

/** Whether everything is durable and all nodes have the same digest. */
function isQuiet(nodes: readonly SimNode[]): boolean {
  const [first, ...others] = nodes.map((node) => node.engine?.status())
  if (first === undefined || first.unstoredBytes > 0) return false
  return others.every((other) => other?.digest === first.digest && other.unstoredBytes === 0)
}
