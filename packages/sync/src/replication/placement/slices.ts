/**
 * A slice is the set of documents with the same bucket and the same most specific pattern, among all that have ever had
 * a rule. Under any rules, a shard is a union of slices. So what a node knows of a slice survives a change of rules.
 */
import { pushTo } from '@joinery/core/internal'
import { bucketsOf, type Layout, type Shard } from './layout.ts'
import type { WireSlices } from './wire.ts'

/** For each pattern, a set of buckets as a bit mask. */
export type Slices = ReadonlyMap<string, bigint>

const ALL = (1n << 256n) - 1n

export function bitOf(bucket: number): bigint {
  return 1n << BigInt(bucket)
}

function maskOf(buckets: readonly number[]): bigint {
  return buckets.length === 256 ? ALL : buckets.reduce((mask, bucket) => mask | bitOf(bucket), 0n)
}

/** The slices of one layout. */
export class Slicing {
  /** Sorted. `*` stands for the documents that no other pattern matches. */
  readonly patterns: readonly string[]
  readonly #layout: Layout
  /** The patterns that follow each rule, or none. */
  readonly #byRule = new Map<Shard['rule'], string[]>()

  constructor(layout: Layout) {
    const { rules, removed } = layout.placement
    this.#layout = layout
    this.patterns = [...new Set(['*', ...rules.map(({ pattern }) => pattern), ...removed])].sort()
    for (const pattern of this.patterns) pushTo(this.#byRule, layout.shardAt(pattern, 0).rule, pattern)
  }

  of({ index, rule }: Shard): Slices {
    const shards = rule === undefined ? [] : this.#layout.shardsOf(rule.pattern)
    const mask = shards.length > 1 ? bitOf(index - (shards[0] as Shard).index) : ALL
    return new Map((this.#byRule.get(rule) ?? []).map((pattern) => [pattern, mask & maskOf(bucketsOf(pattern))]))
  }

  encode(all: readonly Slices[]): WireSlices[] {
    const masks = new Map<string, bigint>()
    for (const slices of all)
      for (const [pattern, mask] of slices) masks.set(pattern, mask | (masks.get(pattern) ?? 0n))
    return this.patterns.flatMap((name, pattern) => {
      const mask = masks.get(name)
      return mask ? { pattern, buckets: bucketsOf(name).filter((bucket) => mask & bitOf(bucket)) } : []
    })
  }

  decode(slices: readonly WireSlices[]): Slices {
    return new Map(
      slices.flatMap(({ pattern, buckets }) => {
        const name = this.patterns[pattern]
        return name === undefined ? [] : [[name, maskOf(buckets)] as const]
      }),
    )
  }
}
