/**
 * Tells a host which documents it may answer for, and whom to ask for the others. A node holds a document if it owns it
 * and either has it or knows that it does not exist. The cache is for the fixed documents of a cluster or catalog.
 */
import type { CatchUp, Standing } from '../catch-up/catch-up.ts'
import { nameOfKey } from '../documents/replica.ts'
import { addHash, type Hash64, hashText, ZERO } from '../hash64.ts'
import type { NodeId } from '../messages/messages.ts'
import type { Finder } from './finder.ts'
import type { Placement, Shard } from './layout.ts'
import { firstOf } from './replicas.ts'
import type { Reports } from './reports.ts'
import type { Site } from './site.ts'
import { gather } from './tasks.ts'

interface Known {
  readonly shard: Shard
  /** The name of the document's replica. */
  readonly replica: string
}

export class Holdings {
  readonly #site: Site
  readonly #reports: Reports
  readonly #finder: Finder
  readonly #catchUp: CatchUp
  readonly #known = new Map<string, Known>()
  /** The documents that were fetched ahead of their shard, or that no other node has. */
  readonly #fetched = new Set<string>()
  /** For each other node, the number of shards that it owns together with this one. */
  readonly #shared = new Map<NodeId, number>()

  constructor(site: Site, reports: Reports, finder: Finder, catchUp: CatchUp) {
    this.#catchUp = catchUp
    this.#site = site
    this.#reports = reports
    this.#finder = finder
  }

  get version(): string {
    return this.#site.layout.version
  }

  get placement(): Placement {
    return this.#site.layout.placement
  }

  /** Follows a new layout. */
  reset(): void {
    this.#known.clear()
    this.#fetched.clear()
    this.#shared.clear()
  }

  #about(document: string): Known {
    let known = this.#known.get(document)
    if (known === undefined) {
      known = { shard: this.#site.layout.shardOf(document), replica: nameOfKey(firstOf(this.#site, document)) }
      this.#known.set(document, known)
    }
    return known
  }

  /** @param reader the node on whose behalf the document would be used. */
  has(document: string, reader: NodeId): boolean {
    const site = this.#site
    // A node that has yet to receive the placement owns everything, but may have nothing.
    if (site.layout.version === '') return false
    const { shard, replica } = this.#about(document)
    if (!site.owns(shard) || !site.admits(reader, shard) || site.dropping.has(document)) return false
    if (site.parts.documents.index.named(replica)?.condition === 'damaged') return false
    return this.#reports.isComplete(shard) || this.#fetched.has(document) || site.coverage.hasSliceOf(document)
  }

  /** Tells whether a held document has caught up since the start. */
  standingOf(document: string): Standing {
    return this.#catchUp.standingOf(this.#about(document).shard)
  }

  /** Returns the sum of the hashes of those documents that a rule places. `digestWith` covers the others. */
  digestOf(documents: readonly string[]): Hash64 {
    const { index } = this.#site.parts.documents
    const placed = documents.filter((document) => this.ownersOf(document) !== undefined)
    return placed.map((document) => index.itemOf(firstOf(this.#site, document)) ?? ZERO).reduce(addHash, ZERO)
  }

  /** Returns the digest of what all nodes store, together with the results of `digestOf` from some owners. */
  digestWith(parts: readonly Hash64[]): string {
    return hashText(parts.reduce(addHash, this.#site.parts.documents.index.common.root))
  }

  /** Returns undefined if all nodes own the document. */
  ownersOf(document: string): readonly NodeId[] | undefined {
    const { rule, owners } = this.#about(document).shard
    return rule && owners
  }

  /**
   * Returns this node and the others that respond. The nearest come first, and among them those that share the fewest
   * shards with this node, so that few are needed. The order is stable, so that a node reads from the owner that it has
   * written to. Each node breaks ties differently, which spreads the load.
   */
  candidates(): NodeId[] {
    const site = this.#site
    const { node: self } = site.options
    const distance = (node: NodeId): number => Number(site.parts.choice.isForeign(node))
    const overlap = (node: NodeId): number => 2 * this.#sharedWith(node) + Number(node < self)
    const others = site.others().filter((node) => site.isResponsive(node))
    return [self, ...others.sort((a, b) => distance(a) - distance(b) || overlap(a) - overlap(b))]
  }

  #sharedWith(node: NodeId): number {
    let count = this.#shared.get(node)
    if (count === undefined) {
      const { layout, options } = this.#site
      count = layout.shards.filter(({ owners }) => owners.includes(node) && owners.includes(options.node)).length
      this.#shared.set(node, count)
    }
    return count
  }

  fetch(ticket: number, documents: readonly string[]): void {
    const { layout, parts } = this.#site
    const fetchOne = (document: string, done: (result: undefined) => void): void =>
      this.#finder.find(document, (found) => {
        if (found?.silent.length === 0 && layout === this.#site.layout) this.#fetched.add(document)
        done(undefined)
      })
    gather(documents, fetchOne, () => parts.context.emit({ type: 'admitted', ticket, headers: [] }))
  }
}
