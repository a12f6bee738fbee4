/** A simulated node that stores only its share of the documents. */
import { type Actor, KIND_CHANGE } from '@joinery/core'
import {
  type DropRecord,
  PlacedEngine,
  type PlacedInput,
  type PlacedOutput,
  type PlacementRule,
} from '@joinery/sync/placement'
import type { IncarnationWrite, NodeEngine, NodeOptions } from '@joinery/sync/replication'
import { nextIncarnation, openDocument, SimNode, type SimNodeOptions } from '../sim-node.ts'

export const FIRST_INCARNATION = 'life-1'

/** The longest time that each step of a drop takes. It is long, because hosts retry drops that fail. */
const DROP_MS = 400
/** A write succeeds within this time, even if it fails several times. */
const RETRIES_MS = 5_000

interface PlacedNodeOptions extends Omit<SimNodeOptions, 'observe'> {
  readonly observe: (node: PlacedSimNode, output: PlacedOutput) => void
}

export class PlacedSimNode extends SimNode {
  placed: PlacedEngine | undefined
  /** Users and operators avoid a node that is `leaving`. One that is `gone` has no disk and never starts again. */
  stage: 'member' | 'leaving' | 'gone' = 'member'
  /** The rules that the node last announced. A crash is no excuse for forgetting them. */
  #rules: readonly PlacementRule[] = []
  #announcedMs = 0
  /** The documents that the node has begun to write, and not dropped since. */
  readonly #held = new Set<string>()
  readonly #drops = new Map<string, DropRecord>()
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
   * and rewrite what it has, but it must not add changes.
   */
  mayWrite({ document, parts }: IncarnationWrite): boolean {
    if (this.mayStore(document)) return true
    const isFinishing = this.#options.schedule.nowMs < this.#announcedMs + RETRIES_MS
    return this.#held.has(document) && (isFinishing || parts.every(([kind]) => kind !== KIND_CHANGE))
  }

  mayRead(document: string): boolean {
    return !this.ruleOf(document)?.confined || this.mayStore(document)
  }

  override start(knows?: readonly SimNode[]): void {
    if (this.stage !== 'gone') super.start(knows)
  }

  override crash(): void {
    this.placed = undefined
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
      if (output.type === 'placement') this.#learnRules()
      else if (output.type === 'drop') this.#drop(output)
      else if (output.type === 'listed') this.#options.observe(this, output)
      else this.perform(output)
      if (output.type === 'write') this.#held.add(output.write.document)
    }
  }

  #learnRules(): void {
    this.#rules = this.placed?.status()?.rules ?? []
    this.#announcedMs = this.#options.schedule.nowMs
  }

  protected override actorFor(document: string, own: Actor): Actor {
    return (this.placed as PlacedEngine).actorFor(document, own)
  }

  protected override createEngine(options: NodeOptions): NodeEngine {
    this.placed = new PlacedEngine({
      ...options,
      drops: [...this.#drops.values()],
      firstIncarnation: FIRST_INCARNATION,
      successor: nextIncarnation,
      newActor: () => this.newActor(),
      openBorrowed: openDocument,
    })
    return this.placed.engine
  }

  /** A crash can interrupt a drop before it is durable, or before the engine learns that it is. */
  #drop(drop: Extract<PlacedOutput, { type: 'drop' }>): void {
    const { random, observe } = this.#options
    observe(this, drop)
    this.later(random.below(DROP_MS), () => {
      for (const record of drop.records) this.#drops.set(record.name, record)
      for (const key of drop.lives) {
        this.disk.drop(key)
        this.#held.delete(key.document)
      }
      this.later(random.below(DROP_MS), () => this.handle({ type: 'dropped' }))
    })
  }
}
