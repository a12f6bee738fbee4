/**
 * Counts the drops from each shard, and derives a document's actor from that count. A dropped document that returns
 * gets an unused actor, while those of other shards keep theirs, and with it their credits of bounded counters.
 */
import { type Actor, actorId, replicaOf, Writer } from '@joinery/core'
import { hashText } from '../hash64.ts'
import { hash } from '../messages/codecs.ts'
import { type Layout, matches, shardCount } from './layout.ts'
import { hashName } from './owners.ts'
import type { DropRecord, PlacementRule } from './ports.ts'

const EPOCH_BYTES = 12

/** The drops under one rule. It outlives the rule, and so describes its documents by itself. */
interface Drops {
  readonly pattern: string
  /** The more specific patterns, whose documents were in other shards. */
  readonly except: readonly string[]
  /** The number of drops from each shard. */
  readonly counts: readonly number[]
}

export class DropHistory {
  readonly #drops = new Map<string, Drops>()

  /** Adds records. They must be durable, or a count could be reached twice, before and after a crash. */
  add(records: readonly DropRecord[]): void {
    for (const { name, value } of records) this.#drops.set(name, JSON.parse(value) as Drops)
  }

  /** Returns the records to store before dropping documents. */
  recordsFor(layout: Layout, documents: Iterable<string>): DropRecord[] {
    const shards = new Set(Array.from(documents, (document) => layout.shardOf(document)))
    const rules = new Set([...shards].map(({ rule }) => rule as PlacementRule))
    const patterns = layout.placement.rules.map(({ pattern }) => pattern)
    return [...rules].map((rule) => {
      const { pattern } = rule
      const except = patterns.filter((other) => other !== pattern && matches(pattern, other))
      const name = hashText(hashName(JSON.stringify([pattern, except, shardCount(rule)])))
      const before = this.#drops.get(name)?.counts
      const counts = layout.shardsOf(pattern).map((shard, i) => (before?.[i] ?? 0) + Number(shards.has(shard)))
      return { name, value: JSON.stringify({ pattern, except, counts } satisfies Drops) }
    })
  }

  actorFor(document: string, own: Actor): Actor {
    const count = this.#countOf(document)
    return count === 0 ? own : derivedActor(own, String(count))
  }

  #countOf(document: string): number {
    let count = 0
    for (const { pattern, except, counts } of this.#drops.values()) {
      if (!matches(pattern, document) || except.some((other) => matches(other, document))) continue
      count += counts[hashName(document).low % counts.length] as number
    }
    return count
  }
}

/** Returns another actor of the same node, which is the same for the same `label`. */
export function derivedActor(own: Actor, label: string): Actor {
  const epoch = new Writer(16)
  for (const half of [0, 1]) hash.write(epoch, hashName(`${own.id} ${label} ${half}`))
  return { ...own, id: actorId(replicaOf(own.id), epoch.finish().subarray(0, EPOCH_BYTES)) }
}
