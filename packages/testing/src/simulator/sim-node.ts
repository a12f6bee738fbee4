/** A node with the production engine and a simulated disk, network, clock and timer. It can crash and restart. */
import { type Actor, type ActorId, CoreError, Doc, type DocOptions, HybridClock } from '@joinery/core'
import {
  documentParts,
  type IncarnationKey,
  type Input,
  NodeEngine,
  type NodeOptions,
  type Output,
} from '@joinery/sync/replication'
import type { SeededRandom } from '../random.ts'
import { Disk, type DiskImage } from './disk.ts'
import type { Network } from './network.ts'
import type { Schedule } from './schedule.ts'
import { type SimFields, simSchema } from './workload-schema.ts'

/** Start of virtual time, in milliseconds since 1970. */
const EPOCH_MS = 1_767_225_600_000

/** Returns a document's next incarnation. They are named `life-1`, `life-2` and so on. */
export function nextIncarnation({ document, incarnation }: IncarnationKey): IncarnationKey {
  return { document, incarnation: `life-${Number(incarnation.slice('life-'.length)) + 1}` }
}

export function openDocument(
  { incarnation }: IncarnationKey,
  parts: readonly Uint8Array[],
  actor: Actor,
): Doc<SimFields> {
  const options: DocOptions<SimFields> = { schema: simSchema, actor }
  return parts.length === 0 ? new Doc({ ...options, incarnation }) : Doc.load(parts, options)
}

export interface SimNodeOptions {
  readonly name: string
  readonly region: string
  readonly schedule: Schedule
  readonly network: Network
  readonly random: SeededRandom
  readonly newActorId: () => ActorId
  readonly engine: Omit<NodeOptions, 'node' | 'region' | 'open' | 'random'>
  /** Called for each output of the engine, before it is performed. */
  readonly observe: (node: SimNode, output: Output) => void
  /** The maximum disk latency, and the probability that a write fails. */
  readonly disk: { readonly latencyMs: number; failures: number }
}

export class SimNode {
  readonly name: string
  readonly region: string
  readonly disk: Disk = new Disk()
  engine: NodeEngine | undefined
  /** The offset of this node's wall clock from virtual time. */
  skewMs = 0
  actorId: ActorId
  /** Replacement actors per incarnation, assigned after corruption, disk restores and forks. */
  readonly #actors = new Map<string, ActorId>()
  readonly #options: SimNodeOptions
  /** Incremented on each start and crash, to cancel tasks scheduled before it. */
  #boots = 0
  #wakes = 0
  #neighbours: readonly SimNode[] = []

  constructor(options: SimNodeOptions) {
    this.#options = options
    this.name = options.name
    this.region = options.region
    this.actorId = options.newActorId()
  }

  get isUp(): boolean {
    return this.engine !== undefined
  }

  /** Restores an old copy of the disk. The store notices, and the node continues as another actor. */
  restore(image: DiskImage): void {
    this.crash()
    this.disk.restore(image)
    this.actorId = this.#options.newActorId()
    this.#actors.clear()
    this.start()
  }

  protected actorFor(_key: IncarnationKey, own: Actor): Actor {
    return own
  }

  protected createEngine(options: NodeOptions): NodeEngine {
    return new NodeEngine(options)
  }

  /** Restores an old copy of the disk unnoticed, so the node continues as the same actor. */
  restoreUnnoticed(image: DiskImage): void {
    this.crash()
    this.disk.restore(image)
    this.start()
  }

  /** @param knows the initial peers. */
  start(knows: readonly SimNode[] = this.#neighbours): void {
    this.#neighbours = knows
    this.#boots += 1
    const { engine, random, name, region } = this.#options
    this.engine = this.createEngine({
      ...engine,
      node: name,
      region,
      random: (bound) => random.below(bound),
      open: (incarnation, parts, actor) => this.#open(incarnation, parts, actor === 'new'),
      successor: nextIncarnation,
    })
    // Omit the summaries in half of the starts, which forces the engine to load everything.
    const known = this.disk.incarnations()
    const incarnations = random.below(2) === 0 ? known : known.map(({ summary, ...incarnation }) => incarnation)
    this.handle({ type: 'start', lives: incarnations })
    for (const { name: node, region: where } of knows) this.handle({ type: 'peer', node, region: where, address: node })
  }

  /** Whether an actor is this node's main actor or one of its replacement actors. */
  writesAs(actor: ActorId): boolean {
    return actor === this.actorId || [...this.#actors.values()].includes(actor)
  }

  /** Whether a document is deleted, according to the disk. */
  hasEnded(incarnation: IncarnationKey): boolean {
    return this.disk.isEnded(incarnation)
  }

  /** Loads a document from the durable state on disk. Returns undefined if it does not exist or is unreadable. */
  stored(incarnation: IncarnationKey): Doc<SimFields> | undefined {
    const parts = documentParts(this.disk.parts(incarnation))
    if (parts.length === 0 || this.hasEnded(incarnation)) return undefined
    const id = `reader~----------------` as ActorId
    try {
      return Doc.load(parts, { schema: simSchema, actor: this.#actor(id) })
    } catch (error) {
      if (error instanceof CoreError) return undefined
      throw error
    }
  }

  /** Creates a new actor for this node. */
  newActor(): Actor {
    return this.#actor(this.#options.newActorId())
  }

  crash(): void {
    this.engine = undefined
    this.#boots += 1
    this.disk.crash(this.#options.random)
  }

  #open(incarnation: IncarnationKey, parts: readonly Uint8Array[], isNew: boolean): Doc<SimFields> {
    const name = `${incarnation.incarnation}\n${incarnation.document}`
    if (isNew) this.#actors.set(name, this.#options.newActorId())
    return openDocument(incarnation, parts, this.actorFor(incarnation, this.#actor(this.#actors.get(name))))
  }

  #actor(id: ActorId = this.actorId): Actor {
    return { id, clock: new HybridClock(() => this.wallMs()) }
  }

  protected wallMs(): number {
    return EPOCH_MS + this.#options.schedule.nowMs + this.skewMs
  }

  handle(input: Input): void {
    const { engine } = this
    if (engine === undefined) return
    for (const output of engine.handle(input, this.#options.schedule.nowMs)) this.perform(output)
  }

  protected perform(output: Output): void {
    this.#options.observe(this, output)
    const { network, schedule } = this.#options
    switch (output.type) {
      case 'send':
        network.send(this.name, output.to, output.bytes)
        break
      case 'write':
        this.#write(output.write)
        break
      case 'load':
        this.later(this.#latency(), () => {
          this.handle({ type: 'loaded', life: output.life, ...this.disk.read(output.life) })
        })
        break
      case 'wake': {
        this.#wakes += 1
        const wake = this.#wakes
        this.later(output.atMs - schedule.nowMs, () => {
          if (wake === this.#wakes) this.handle({ type: 'wake' })
        })
        break
      }
      default:
    }
  }

  #write(write: Extract<Output, { type: 'write' }>['write']): void {
    const { disk, random } = this.#options
    const target = this.disk
    target.begin(write)
    const fails = disk.failures > 0 && random.below(1000) < disk.failures * 1000
    this.later(this.#latency(), () => {
      if (fails) target.fail(write)
      else target.finish(write)
      this.handle({ type: fails ? 'store-failed' : 'stored', write: write.write })
    })
  }

  #latency(): number {
    return this.#options.random.below(this.#options.disk.latencyMs + 1)
  }

  /** Schedules a task that is dropped if the node crashes first. */
  protected later(ms: number, run: () => void): void {
    const boot = this.#boots
    this.#options.schedule.after(ms, () => {
      if (boot === this.#boots) run()
    })
  }
}
