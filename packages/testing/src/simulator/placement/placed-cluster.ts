/** The nodes of a simulation with placement, and the requests that wait for them. */
import { type PlacedInput, type PlacedOutput, placementKey } from '@joinery/sync/placement'
import { seededRandom } from '../../random.ts'
import { Network } from '../network.ts'
import { actorIds, digestKey, type RunOptions, Trace } from '../run.ts'
import { Schedule } from '../schedule.ts'
import type { SimSigners } from '../sim-signers.ts'
import { PlacedSimNode } from './placed-node.ts'

export type Outcome = Extract<PlacedOutput, { ticket: number }>

type WithoutTicket<T> = T extends { readonly ticket: number } ? Omit<T, 'ticket'> : never

interface ClusterOptions extends Pick<RunOptions, 'seed' | 'nodes' | 'regions' | 'compression' | 'limits'> {
  readonly signers: SimSigners | undefined
  /** The probability that a write to a disk fails. */
  readonly writeFailures: number
  readonly keepDeletedMs: number | undefined
  readonly observe: (node: PlacedSimNode, output: PlacedOutput) => void
}

interface Request {
  readonly node: PlacedSimNode
  /** The engine that took the request. A crash replaces it. */
  readonly engine: PlacedSimNode['placed']
  readonly done: (outcome: Outcome) => void
}

export class PlacedCluster {
  readonly schedule: Schedule = new Schedule()
  readonly trace: Trace = new Trace()
  readonly network: Network
  readonly #options: ClusterOptions
  readonly #byName = new Map<string, PlacedSimNode>()
  readonly #requests = new Map<number, Request>()
  readonly #newActorId = actorIds()
  #tickets = 0

  constructor(options: ClusterOptions) {
    this.#options = options
    this.network = new Network(this.schedule, seededRandom(options.seed ^ 0x5eed), {
      faults: { loss: 0, bursts: 0, duplication: 0, lateness: 0, delayMs: { min: 20, max: 120 } },
      deliver: (from, to, bytes) => {
        this.trace.note(bytes.length, this.schedule.nowMs)
        this.#byName.get(to)?.handle({ type: 'message', from, bytes })
      },
    })
    const nodes = Array.from({ length: options.nodes }, () => this.#newNode())
    for (const node of nodes) node.start(nodes.filter((other) => other !== node))
  }

  /** The nodes that belong to the cluster, running or not. */
  get nodes(): PlacedSimNode[] {
    return [...this.#byName.values()].filter(({ stage }) => stage === 'member' || stage === 'leaving')
  }

  /** Whether a node stored a document when it was discarded. */
  wasAbandoned(document: string): boolean {
    return [...this.#byName.values()].some((node) => node.stage === 'gone' && node.holds(document))
  }

  /** The nodes that take requests. */
  get serving(): PlacedSimNode[] {
    return this.nodes.filter(({ isUp, stage }) => isUp && stage === 'member')
  }

  /** The names of the users' documents on all disks, deleted ones included. */
  get documents(): string[] {
    const names = new Set(this.nodes.flatMap(({ disk }) => disk.incarnations().map(({ document }) => document)))
    names.delete(placementKey.document)
    return [...names].sort()
  }

  /** Whether a node owes the outcome of a request. */
  isBusy(node: PlacedSimNode): boolean {
    return [...this.#requests.values()].some((request) => request.node === node && request.engine === node.placed)
  }

  /** Starts a new node. Both ends of each connection learn of each other, as they do from a transport. */
  join(): PlacedSimNode {
    const others = this.nodes
    const node = this.#newNode()
    node.start(others)
    for (const other of others) other.handle({ type: 'peer', node: node.name, region: node.region, address: node.name })
    return node
  }

  /** Sends a request to a running node. `done` is not called if the node crashes first. */
  request(node: PlacedSimNode, input: WithoutTicket<PlacedInput>, done: Request['done']): void {
    this.#tickets += 1
    this.#requests.set(this.#tickets, { node, engine: node.placed, done })
    node.handle({ ...input, ticket: this.#tickets })
  }

  #newNode(): PlacedSimNode {
    const { seed, regions, compression, limits, signers, writeFailures, keepDeletedMs } = this.#options
    const index = this.#byName.size
    const name = `n${index}`
    const node = new PlacedSimNode({
      name,
      isFounder: index === 0,
      keepDeletedMs,
      region: `r${index % regions}`,
      schedule: this.schedule,
      network: this.network,
      random: seededRandom(seed * 31 + index),
      newActorId: () => this.#newActorId(name),
      engine: {
        digestKey,
        ...(compression && { compression }),
        ...(limits && { limits }),
        ...(signers && { signing: signers.of(name) }),
      },
      incarnations: () => [...this.#byName.values()].flatMap(({ disk }) => disk.incarnations()),
      observe: (from, output) => this.#observe(from, output),
      disk: { latencyMs: 20, failures: writeFailures },
    })
    this.#byName.set(name, node)
    return node
  }

  #observe(node: PlacedSimNode, output: PlacedOutput): void {
    this.#options.observe(node, output)
    if (!('ticket' in output)) return
    const request = this.#requests.get(output.ticket)
    if (request === undefined) throw new Error(`${node.name} completed request ${output.ticket}, which is not pending`)
    this.#requests.delete(output.ticket)
    request.done(output)
  }
}
