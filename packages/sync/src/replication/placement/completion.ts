/**
 * Decides when an owned shard is complete. If the node has a record that its copy is whole, it waits only for nodes
 * that respond. Without one, it waits for all that are not given up, unless the record was lost with a disk.
 */
import type { NodeId } from '../messages/messages.ts'
import { isOwner, type Layout, type Shard } from './layout.ts'
import type { Site } from './site.ts'

export class Completion {
  readonly #site: Site
  readonly #awaited: (shard: Shard) => NodeId[]
  /** The names of the complete shards. */
  #complete = new Set<string>()
  #incomplete: readonly Shard[] = []
  /** The names of the incomplete shards that the node has owned since its start. A former store may have had them. */
  #first = new Set<string>()
  /** For the names of incomplete shards, the nodes from which this one has taken them over, as far as it knows. */
  #givers: ReadonlyMap<string, readonly NodeId[]> = new Map()
  #isReviewDue = false

  /** @param awaited returns the nodes that have yet to report that they have nothing more of a shard. */
  constructor(site: Site, awaited: (shard: Shard) => NodeId[]) {
    this.#site = site
    this.#awaited = awaited
  }

  reset(before: Layout, owned: readonly Shard[]): void {
    const { coverage } = this.#site
    const isFirst = before.version === ''
    const first = owned.filter(({ name, rule }) => rule !== undefined && (isFirst || this.#first.has(name)))
    this.#first = new Set(first.map(({ name }) => name))
    this.#givers = this.#giversAfter(before, owned)
    const wasComplete = ({ name }: Shard): boolean =>
      isFirst ? this.#site.hasStoredPlacement : this.#complete.has(name)
    this.#complete = new Set(
      owned.filter((shard) => wasComplete(shard) && coverage.isWhole(shard)).map(({ name }) => name),
    )
    this.#incomplete = owned
    this.reviewSoon()
  }

  #giversAfter(before: Layout, owned: readonly Shard[]): Map<string, readonly NodeId[]> {
    const { layout, options } = this.#site
    const givers = new Map<string, readonly NodeId[]>()
    for (const { index, name, rule } of layout.hasShardsOf(before) ? owned : []) {
      const { owners } = before.shards[index] as Shard
      const known = owners.includes(options.node) ? this.#givers.get(name) : owners
      if (rule !== undefined && known?.length && !this.#complete.has(name)) givers.set(name, known)
    }
    return givers
  }

  has({ name }: Shard): boolean {
    return this.#complete.has(name)
  }

  add(shard: Shard): void {
    const { coverage } = this.#site
    this.#complete.add(shard.name)
    this.#first.delete(shard.name)
    coverage.add(coverage.slicing.of(shard))
  }

  /** Returns the nodes that may have documents of an owned shard that have never been here. */
  sourcesOf(shard: Shard): NodeId[] {
    if (this.has(shard)) return []
    const awaited = this.#awaited(shard)
    const isWhole = this.#site.coverage.isWhole(shard)
    if (!isWhole && !this.#isOrphan(shard)) return awaited
    return awaited.filter((node) => this.#site.isResponsive(node) || (!isWhole && isOwner(node, shard)))
  }

  /** Whether the disks that had a shard are gone, so that no node other than its owners will vouch for it. */
  #isOrphan({ name }: Shard): boolean {
    if (this.#site.parts.roster?.wasReplaced && this.#first.has(name)) return true
    const givers = this.#givers.get(name)
    return givers !== undefined && !this.#site.others().some((node) => givers.includes(node))
  }

  reviewSoon(): void {
    if (this.#isReviewDue || this.#incomplete.length === 0) return
    this.#isReviewDue = true
    this.#site.delays.after(0, () => this.#review())
  }

  #review(): void {
    const { coverage, parts } = this.#site
    this.#isReviewDue = false
    const done = this.#incomplete.filter((shard) => !this.has(shard) && this.sourcesOf(shard).length === 0)
    const unvouched = done.filter((shard) => this.#first.has(shard.name) && !coverage.isWhole(shard))
    if (parts.roster?.wasReplaced) parts.roster.addLostShards(unvouched.length)
    for (const shard of done) this.add(shard)
    this.#incomplete = this.#incomplete.filter((shard) => !this.has(shard))
    if (this.#incomplete.length === 0) coverage.endUpgrade()
  }
}
