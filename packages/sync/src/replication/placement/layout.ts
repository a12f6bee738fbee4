/**
 * Maps documents to shards, and shards to their owners. A pure function of the rules and the declared nodes, so all
 * nodes with the same placement agree. Owners do not depend on which nodes are up, or every restart would move data.
 */

import type { NodeId } from '../messages/messages.ts'
import type { Peer } from '../roster.ts'
import { balance } from './balance.ts'
import { hashName, ownerChoice } from './owners.ts'
import type { PlacementRule } from './ports.ts'

export const SHARDS_PER_RULE = 256
const COPIES = 3

export interface DeclaredNode extends Peer {
  readonly isRetired: boolean
}

/** The content of the placement document. Rules and nodes are sorted. */
export interface Placement {
  readonly rules: readonly PlacementRule[]
  /** The patterns of removed rules. Their documents may not have reached all nodes yet. */
  readonly removed: readonly string[]
  readonly nodes: readonly DeclaredNode[]
}

export interface Shard {
  /** The position in `Layout.shards`. */
  readonly index: number
  readonly name: string
  /** Undefined for the common shard, which all nodes store. */
  readonly rule: PlacementRule | undefined
  readonly owners: readonly NodeId[]
}

export class Layout {
  readonly placement: Placement
  readonly version: string
  readonly common: Shard = { index: 0, name: '', rule: undefined, owners: [] }
  readonly shards: Shard[] = [this.common]
  readonly #byPattern = new Map<string, readonly Shard[]>()
  readonly #current: Patterns
  readonly #removed: Patterns

  constructor(placement: Placement, version: string) {
    this.placement = placement
    this.version = version
    for (const rule of placement.rules) this.#add(rule)
    this.#current = new Patterns([...this.#byPattern.keys()])
    this.#removed = new Patterns(placement.removed)
  }

  #add(rule: PlacementRule): void {
    const names = Array.from({ length: shardCount(rule) }, (_, number) => shardName(rule, number))
    const shards = ownersOf(names, rule, eligible(rule, this.placement.nodes)).map(
      (owners, number): Shard => ({ index: this.shards.length + number, name: names[number] as string, rule, owners }),
    )
    this.shards.push(...shards)
    this.#byPattern.set(rule.pattern, shards)
  }

  /** Whether another layout divides the documents in the same way, whoever owns them. */
  hasShardsOf({ shards }: Layout): boolean {
    return shards.length === this.shards.length && shards.every(({ name }, i) => name === this.shards[i]?.name)
  }

  shardsOf(pattern: string): readonly Shard[] {
    return this.#byPattern.get(pattern) ?? []
  }

  shardOf(document: string): Shard {
    const pattern = this.#current.find(document)
    if (pattern === undefined) return this.common
    const shards = this.shardsOf(pattern)
    return shards[bucketOf(document) % shards.length] as Shard
  }

  /** Returns the shard of those documents of a pattern that are in one bucket. The pattern need not have a rule. */
  shardAt(pattern: string, bucket: number): Shard {
    const shards = this.shardsOf(this.#current.find(pattern) ?? '')
    return shards[bucket % shards.length] ?? this.common
  }

  /** Whether a current or a removed rule matches a document. */
  wasPlaced(document: string): boolean {
    return (this.#current.find(document) ?? this.#removed.find(document)) !== undefined
  }
}

function ownersOf(shards: readonly string[], rule: PlacementRule, nodes: readonly Peer[]): NodeId[][] {
  const choose = ownerChoice(nodes, copiesOf(rule))
  const { weights } = rule
  if (weights === undefined) return shards.map(choose)
  const weighted = shards.map((name, number) => ({ name, weight: weights[number] ?? 0, owners: choose(name) }))
  return balance(weighted, nodes)
}

export class Patterns {
  readonly #all: ReadonlySet<string>
  /** The lengths of the prefixes, longest first. */
  readonly #lengths: readonly number[]

  constructor(patterns: readonly string[]) {
    this.#all = new Set(patterns)
    const lengths = patterns.filter((pattern) => pattern.endsWith('*')).map(({ length }) => length - 1)
    this.#lengths = [...new Set(lengths)].sort((a, b) => b - a)
  }

  /** Returns the most specific pattern that matches a document. */
  find(document: string): string | undefined {
    if (this.#all.has(document)) return document
    for (const length of this.#lengths) {
      const pattern = `${document.slice(0, length)}*`
      if (this.#all.has(pattern)) return pattern
    }
    return undefined
  }
}

/** A document's bucket is the number of its shard under any rule with several shards. */
export function bucketOf(document: string): number {
  return hashName(document).low % SHARDS_PER_RULE
}

/** Returns the `weights` of a rule for a fixed set of documents of about equal size. */
export function weightsOf(documents: Iterable<string>): number[] {
  const weights = ALL_BUCKETS.map(() => 0)
  for (const document of documents) (weights[bucketOf(document)] as number) += 1
  return weights
}

const ALL_BUCKETS = Array.from({ length: SHARDS_PER_RULE }, (_, bucket) => bucket)

export function bucketsOf(pattern: string): readonly number[] {
  return pattern.endsWith('*') ? ALL_BUCKETS : [bucketOf(pattern)]
}

function shardName(rule: PlacementRule, number: number): string {
  return `${rule.pattern}#${shardCount(rule) === 1 ? 'all' : number}`
}

export function matches(pattern: string, name: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern
}

export function isOwner(node: NodeId, { rule, owners }: Shard): boolean {
  return rule === undefined || owners.includes(node)
}

export function copiesOf({ copies, nodes }: PlacementRule): number {
  return copies ?? nodes?.length ?? COPIES
}

export function shardCount(rule: PlacementRule): number {
  const isOnAllNamed = rule.nodes !== undefined && copiesOf(rule) >= rule.nodes.length
  return isOnAllNamed || !rule.pattern.endsWith('*') ? 1 : SHARDS_PER_RULE
}

export function allows({ regions, nodes }: PlacementRule, { node, region }: Peer): boolean {
  return (regions?.includes(region) ?? true) && (nodes?.includes(node) ?? true)
}

export function eligible(rule: PlacementRule, nodes: readonly DeclaredNode[]): DeclaredNode[] {
  return nodes.filter((node) => !node.isRetired && allows(rule, node))
}
