/** A simulated node that stores only its share of the documents. */
import type { Actor } from '@joinery/core'
import { isChange } from '@joinery/core/internal'
import {
  type DropRecord,
  type EpochRecord,
  isPlacementOutput,
  PlacedEngine,
  type PlacedInput,
  type PlacedOutput,
  type PlacementRule,
  placementKey,
} from '@joinery/sync/placement'
import type {
  IncarnationKey,
  IncarnationWrite,
  NodeEngine,
  NodeOptions,
  Output,
  RosterEntry,
} from '@joinery/sync/replication'
import { nextIncarnation, openDocument, SimNode, type SimNodeOptions } from '../sim-node.ts'

export const FIRST_INCARNATION = 'life-1'
/** The end of the names of documents with a bounded counter. */
export const STOCK = '-stock'

/** The longest time that each step of `#storeThen` takes. It is long, because hosts retry after failures. */
const DROP_MS = 400
/** The time to store an entry of the roster. It is constant, so that entries are stored in order. */
const ROSTER_MS = 10
/** A write succeeds within this time, even if it fails several times. */
const RETRIES_MS = 5_000

interface PlacedNodeOptions extends Omit<SimNodeOptions, 'observe'> {
  /** Whether the node was started without an address to join. */
  readonly isFounder: boolean
  /** Makes the node remove tombstones of this age. */
  readonly keepDeletedMs: number | undefined
  /** Returns the incarnations on the disks of all nodes. */
  readonly incarnations: () => readonly IncarnationKey[]
  readonly observe: (node: PlacedSimNode, output: PlacedOutput) => void
}

export class PlacedSimNode extends SimNode {
  placed: PlacedEngine | undefined
  /** Users and operators avoid a node that is `leaving`, and ignore an `outcast`. One that is `gone` has no disk. */
  stage: 'member' | 'leaving' | 'outcast' | 'gone' = 'member'
  /** The number of times that the node got an empty disk. */
  replacements = 0
  /** Whether the node has counted as synced before it had the rules. */
  wasPremature = false
  /** The stored roster. */
  readonly roster: Map<string, RosterEntry> = new Map()
  /** The documents that a program on this node watches, and the number of their events. */
  readonly watched: Map<string, number> = new Map()
  /** The rules that the node last announced. A crash is no excuse for forgetting them. */
  #rules: readonly PlacementRule[] = []
  #announcedMs = 0
  /** The documents that the node has begun to write, and not dropped since. */
  readonly #held = new Set<string>()
  /** The documents that it had when a rule took them away, even if only as changes that wait for others. */
  #inMemory = new Set<string>()
  readonly #drops = new Map<string, DropRecord>()
  #checkpoint: string | undefined
  #epochRecord: EpochRecord | undefined
  /** Whether all peers had stored rules when the node started with an empty disk. */
  #joinsRules = false
  #seeds: readonly SimNode[] = []
  readonly #options: PlacedNodeOptions

  constructor(options: PlacedNodeOptions) {
    super({ ...options, observe: (_, output) => options.observe(this, output) })
    this.#options = options
  }

  /** Returns the most specific rule for a document that this node knows. */
  ruleOf(document: string): PlacementRule | undefined {
    const byPrefix = this.#rules.filter(
      ({ pattern }) => pattern.endsWith('*') && document.startsWith(pattern.slice(0, -1)),
    )
    byPrefix.sort((a, b) => b.pattern.length - a.pattern.length)
    return this.#rules.find(({ pattern }) => pattern === document) ?? byPrefix[0]
  }

  /** Whether the rules that this node knows permit it to store a document. */
  mayStore(document: string): boolean {
    const { regions = [this.region], nodes = [this.name] } = this.ruleOf(document) ?? {}
    return regions.includes(this.region) && nodes.includes(this.name)
  }

  /**
   * A node can have documents from before a rule. Until it drops them, it may finish the writes that it had accepted,
   * rewrite what it has, apply deletions and pass on credits, but it must not add other changes.
   */
  mayWrite({ document, kind, parts }: IncarnationWrite): boolean {
    if (this.mayStore(document) || (kind === 'end' && this.#inMemory.has(document))) return true
    const isFinishing = this.#options.schedule.nowMs < this.#announcedMs + RETRIES_MS
    return this.#held.has(document) && (isFinishing || document.endsWith(STOCK) || !parts.some(isChange))
  }

  holds(document: string): boolean {
    return this.#held.has(document)
  }

  mayRead(document: string): boolean {
    return !this.ruleOf(document)?.confined || this.mayStore(document)
  }

  get storeId(): string {
    return `${this.name}/${this.replacements}`
  }

  /** A node that has stored a roster is told of no peers, as if its seeds had left. */
  override start(seeds: readonly SimNode[] = this.#seeds): void {
    if (this.stage === 'gone') return
    this.#seeds = seeds
    if (this.roster.size === 0)
      this.#joinsRules = seeds.length > 0 && seeds.every(({ disk }) => disk.parts(placementKey).length > 0)
    super.start(this.roster.size > 1 ? [] : seeds)
    for (const document of this.watched.keys()) this.watch(document)
  }

  watch(document: string): void {
    this.watched.set(document, this.watched.get(document) ?? 0)
    this.handle({ type: 'watch', document, isWatched: true })
  }

  /** Starts the node again under its name, with an empty disk. */
  replaceDisk(seeds: readonly SimNode[]): void {
    this.replacements += 1
    this.#seeds = seeds
    this.#rules = []
    this.#checkpoint = undefined
    this.#epochRecord = undefined
    for (const each of [this.roster, this.#held, this.#drops]) each.clear()
    this.restore(new Map())
  }

  /** The actor with which this node writes to a document that it stores. */
  actorIn(document: string): Actor {
    return this.actorFor({ document, incarnation: FIRST_INCARNATION }, { ...this.newActor(), id: this.actorId })
  }

  override crash(): void {
    this.placed = undefined
    this.#inMemory.clear()
    super.crash()
  }

  /** Stops the node for good and erases its disk. */
  discard(): void {
    this.crash()
    this.stage = 'gone'
    this.disk.restore(new Map())
  }

  override handle(input: PlacedInput): void {
    for (const output of this.placed?.handle(input, this.#options.schedule.nowMs) ?? []) {
      if (isPlacementOutput(output)) this.#performPlacement(output)
      else this.perform(output)
      if (output.type === 'write') this.#held.add(output.write.document)
    }
  }

  #performPlacement(output: Exclude<PlacedOutput, Output>): void {
    this.#options.observe(this, output)
    if (output.type === 'placement') this.#learnRules()
    else if (output.type === 'drop') this.#storeThen({ type: 'dropped' }, () => this.#drop(output))
    else if (output.type === 'collect')
      this.#storeThen({ type: 'collected' }, () => this.#drop({ ...output, records: [] }))
    else if (output.type === 'checkpoint')
      this.#storeThen({ type: 'recorded' }, () => {
        this.#checkpoint = output.value
      })
    else if (output.type === 'store-epoch')
      this.#storeThen({ type: 'epoch-stored' }, () => {
        this.#epochRecord = output.record
      })
    else if (output.type === 'outdated') this.watched.set(output.document, (this.watched.get(output.document) ?? 0) + 1)
  }

  #storeEntry(entry: RosterEntry): void {
    const hasSynced = entry.node === this.name && entry.state === 'synced'
    this.wasPremature ||= hasSynced && this.#joinsRules && this.disk.parts(placementKey).length === 0
    this.later(ROSTER_MS, () => this.roster.set(entry.node, entry))
  }

  /** A crash can interrupt a write before it is durable, or before the engine learns that it is. */
  #storeThen(input: PlacedInput, store: () => void): void {
    const { random } = this.#options
    this.later(random.below(DROP_MS), () => {
      store()
      this.later(random.below(DROP_MS), () => this.handle(input))
    })
  }

  #learnRules(): void {
    const known = this.#options.incarnations().filter((key) => this.placed?.engine.stateOf(key) === 'alive')
    const isRightful = (document: string) => this.mayStore(document) || this.#inMemory.has(document)
    this.#inMemory = new Set(known.map(({ document }) => document).filter(isRightful))
    this.#rules = this.placed?.status()?.rules ?? []
    this.#announcedMs = this.#options.schedule.nowMs
  }

  protected override actorFor({ document, incarnation }: IncarnationKey, own: Actor): Actor {
    return (this.placed as PlacedEngine).actorFor(document, own, incarnation)
  }

  protected override createEngine(options: NodeOptions): NodeEngine {
    const { keepDeletedMs: keepMs } = this.#options
    this.placed = new PlacedEngine({
      ...options,
      address: this.name,
      durableRoster: {
        entries: [...this.roster.values()],
        storeId: this.storeId,
        joins: () => (this.#options.isFounder ? 'none' : 'reached'),
        onChange: (entry) => this.#storeEntry(entry),
      },
      checkpoint: this.#checkpoint,
      epochRecord: this.#epochRecord,
      keepDeleted: keepMs === undefined ? undefined : { keepMs, wallMs: () => this.wallMs() },
      drops: [...this.#drops.values()],
      firstIncarnation: FIRST_INCARNATION,
      successor: nextIncarnation,
      newActor: () => this.newActor(),
      openBorrowed: openDocument,
    })
    return this.placed.engine
  }

  #drop({ lives, records }: Pick<Extract<PlacedOutput, { type: 'drop' }>, 'lives' | 'records'>): void {
    for (const record of records) this.#drops.set(record.name, record)
    for (const key of lives) {
      this.disk.drop(key)
      this.#held.delete(key.document)
      this.#inMemory.delete(key.document)
    }
  }
}
