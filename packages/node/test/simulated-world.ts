/** Real catalogs or clusters with simulated time, on a network that delays, loses and repeats messages. */
import { setImmediate } from 'node:timers/promises'
import { type MemoryMedium, memoryMedium, memoryStore } from '@joinery/storage/memory'
import type { Scheduler, Store } from '@joinery/sync'
import { Schedule, type SeededRandom, seededRandom } from '@joinery/testing'
import type { NodeTransport } from '@joinery/transport/nodes'
import { type MemoryNetwork, memoryNetwork } from '../../transport/test/support/memory-network.ts'
import { clusterKeys, type JoineryNode, type NodeOptions, placementOf } from '../src/index.ts'

const TICK_MS = 10
const WAIT_MS_MAX = 600_000
const EPOCH_MS = Date.UTC(2027, 0, 1)

export type HostOptions = Pick<
  NodeOptions,
  'node' | 'region' | 'store' | 'transports' | 'digestKey' | 'wallMs' | 'scheduler' | 'randomBytes'
>

interface Member<Host> {
  readonly host: Host
  readonly store: Store
}

export abstract class SimulatedWorld<Host extends { stop(): Promise<void> }> {
  readonly random: SeededRandom
  readonly running: Map<string, Member<Host>> = new Map()
  /** The percentage of messages that are lost. As many are repeated. */
  loss = 0
  /** Selects further messages to lose. */
  drops: (to: string, bytes: Uint8Array, from: string) => boolean = () => false
  readonly #schedule = new Schedule()
  readonly #media = new Map<string, MemoryMedium>()
  readonly #network: MemoryNetwork
  readonly #scheduler: Scheduler = {
    nowMs: () => this.#schedule.nowMs,
    soon: (task) => queueMicrotask(task),
    after: (ms, task) => {
      let isCancelled = false
      this.#schedule.after(ms, () => isCancelled || task())
      return () => {
        isCancelled = true
      }
    },
  }

  constructor(seed: number) {
    this.random = seededRandom(seed)
    this.#network = memoryNetwork({ scheduler: this.#scheduler })
  }

  protected abstract create(options: HostOptions): Promise<Host>
  protected abstract nodeOf(host: Host): JoineryNode

  get hosts(): Host[] {
    return [...this.running.values()].map(({ host }) => host)
  }

  host(node: string): Host {
    return (this.running.get(node) as Member<Host>).host
  }

  pick<T>(items: readonly T[]): T {
    return items[this.random.below(items.length)] as T
  }

  /** Starts a node on the disk that it had before, if any. */
  async start(node: string, region = 'r'): Promise<Host> {
    const medium = this.#media.get(node) ?? memoryMedium()
    this.#media.set(node, medium)
    const store = memoryStore({ medium })
    const peers = [...this.running.keys()]
    const host = await this.#open(node, { region, store, transports: [this.#transport(node, region)] })
    for (const peer of peers) this.nodeOf(host).join(`memory://${peer}`)
    this.running.set(node, { host, store })
    return host
  }

  /** Starts a host that has no peers. */
  unsharded(): Promise<Host> {
    return this.#open('oracle', { region: 'r', store: memoryStore(), transports: [] })
  }

  #open(node: string, options: Pick<HostOptions, 'region' | 'store' | 'transports'>) {
    const starting = this.create({
      node,
      digestKey: clusterKeys('test').digestKey,
      wallMs: () => EPOCH_MS + this.#schedule.nowMs,
      scheduler: this.#scheduler,
      randomBytes: (length) => Uint8Array.from({ length }, () => this.random.below(256)),
      ...options,
    })
    return this.finish(starting)
  }

  #transport(node: string, region: string): NodeTransport {
    const transport = this.#network.transport({ node, region })
    const send = transport.send.bind(transport)
    transport.send = (to, bytes) => {
      const fate = this.random.below(100)
      const copies = fate < this.loss || this.drops(to, bytes, node) ? 0 : fate < 2 * this.loss ? 2 : 1
      for (let i = 0; i < copies; i += 1) this.#schedule.after(this.random.below(30), () => send(to, bytes))
      return true
    }
    return transport
  }

  async stop(node: string): Promise<void> {
    const { host, store } = this.running.get(node) as Member<Host>
    this.running.delete(node)
    this.nodeOf(host).isIsolated = true
    await this.finish(host.stop())
    await store.close()
  }

  loseDisk(node: string): void {
    this.#media.delete(node)
  }

  /** Runs the world until a condition holds. */
  async until(holds: () => boolean | Promise<boolean>, what: string): Promise<void> {
    for (const endMs = this.#schedule.nowMs + WAIT_MS_MAX; !(await holds()); await this.pass(25 * TICK_MS)) {
      if (this.#schedule.nowMs > endMs) throw new Error(`gave up waiting until ${what}`)
    }
  }

  /** Advances the time in one step, which suits a world without running nodes. */
  skip(ms: number): void {
    this.#schedule.runUntil(this.#schedule.nowMs + ms)
  }

  async pass(ms: number): Promise<void> {
    for (const endMs = this.#schedule.nowMs + ms; this.#schedule.nowMs < endMs;) {
      if (this.#schedule.runUntil(this.#schedule.nowMs + TICK_MS) > 0) await setImmediate()
    }
  }

  /** Runs the world until a promise has settled. */
  async finish<T>(work: Promise<T>): Promise<T> {
    let isDone = false
    const end = (): void => {
      isDone = true
    }
    work.then(end, end)
    await setImmediate()
    for (const endMs = this.#schedule.nowMs + WAIT_MS_MAX; !isDone; await this.pass(TICK_MS)) {
      if (this.#schedule.nowMs > endMs) throw new Error('an operation has not ended')
    }
    return await work
  }

  /** Waits until all running nodes know each other, agree on the placement, and have nothing left to move. */
  async settled(): Promise<void> {
    await this.until(() => {
      const nodes = this.hosts.map((host) => this.nodeOf(host))
      const all = nodes.map((node) => placementOf(node).status())
      const alive = nodes.map((node) => node.status().members.filter(({ state }) => state === 'alive'))
      const isIdle = (one: (typeof all)[number]) => !one || one.handOver.remaining + one.receiving === 0
      return (
        alive.every(({ length }) => length >= this.running.size) &&
        all.every((one) => one?.version === all[0]?.version && isIdle(one))
      )
    }, 'the placement has settled')
  }
}
