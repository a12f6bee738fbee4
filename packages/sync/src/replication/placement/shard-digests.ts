/** A digest for each shard of one layout, and the comparison of a shard with another owner. */
import { Rounds } from '../anti-entropy/rounds.ts'
import { Digest } from '../digest/digest.ts'
import { type Hash64, hashText, readHash, ZERO } from '../hash64.ts'
import { decodeMessage } from '../messages/codec.ts'
import type { EngineMessage, NodeId } from '../messages/messages.ts'
import { isOwner, type Layout, type Shard } from './layout.ts'
import type { Site } from './site.ts'
import { encode, SHARD, type ShardMessage, type ShardReport, shardMessage } from './wire.ts'

/** How long a shard is filled from only one node, so that its documents do not arrive once from each. */
const SOURCE_MS = 1_000

/** A digest that keeps its own items. */
class ShardDigest extends Digest {
  readonly #items: Set<string>

  constructor(items = new Set<string>()) {
    super(() => Array.from(items, readHash))
    this.#items = items
  }

  override add(item: Hash64): void {
    this.#items.add(hashText(item))
    super.add(item)
  }

  override remove(item: Hash64): void {
    this.#items.delete(hashText(item))
    super.remove(item)
  }
}

export class ShardDigests {
  readonly #site: Site
  /** By the index of the shard. */
  readonly #digests = new Map<number, Digest>()
  /** The node that began to fill each empty shard. */
  readonly #fillers = new Map<Shard, NodeId>()
  readonly #rounds = new Map<Shard, Rounds>()
  readonly #sources = new Map<Shard, { readonly node: NodeId; readonly untilMs: number }>()

  constructor(site: Site) {
    this.#site = site
  }

  /** Divides the documents according to a new layout. */
  reset(before: Layout): void {
    const site = this.#site
    for (const map of [this.#fillers, this.#rounds, this.#sources]) map.clear()
    if (before.version !== '' && site.layout.hasShardsOf(before)) return
    this.#digests.clear()
    site.parts.documents.index.divide(this.#digest(site.layout.common), (key) => this.#digest(site.shardOf(key)))
  }

  of(shard: Shard): Pick<Digest, 'root' | 'count'> {
    return this.#digests.get(shard.index) ?? { root: ZERO, count: 0 }
  }

  /** Unlike `of`, this has the sketch, and works before the first placement. */
  whole(shard: Shard): Digest {
    return shard.rule === undefined ? this.#site.parts.documents.index.common : this.#digest(shard)
  }

  #digest(shard: Shard): Digest {
    const digest = this.#digests.get(shard.index) ?? new ShardDigest()
    this.#digests.set(shard.index, digest)
    return digest
  }

  /** Makes a node the source of a shard's missing documents. Returns false if it is another node's turn. */
  drawFrom(node: NodeId, shard: Shard): boolean {
    const { nowMs } = this.#site.parts.context
    const source = this.#sources.get(shard)
    if (source !== undefined && source.untilMs > nowMs) return source.node === node
    this.#sources.set(shard, { node, untilMs: nowMs + SOURCE_MS })
    return true
  }

  /** Like `drawFrom`, but succeeds only for the node that found the shard empty. */
  fillFrom(node: NodeId, shard: Shard): boolean {
    const isFiller = (this.of(shard).count === 0 || this.#fillers.get(shard) === node) && this.drawFrom(node, shard)
    if (isFiller) this.#fillers.set(shard, node)
    return isFiller
  }

  /** Starts to repair a shard that differs. The node with fewer documents leads, as it knows its other sources. */
  compare(node: NodeId, shard: Shard, { root, count }: ShardReport): void {
    if (count < this.of(shard).count || !this.drawFrom(node, shard)) return
    this.#roundsOf(shard).receive(node, { kind: 'digest', root, count, from: 0, cells: [] })
  }

  receive(from: NodeId, { version, shard: index, message: bytes }: ShardMessage): void {
    const { layout, options } = this.#site
    const shard = version === layout.version ? layout.shards[index] : undefined
    if (shard === undefined || !this.#site.owns(shard) || !isOwner(from, shard)) return
    const message = decodeMessage(bytes, options.compression)
    if (message.kind === 'digest') this.#roundsOf(shard).receive(from, message)
    else if (message.kind === 'more') this.#roundsOf(shard).more(from, message)
    else if (message.kind === 'ranges') this.#roundsOf(shard).ranges(from, message)
  }

  #roundsOf(shard: Shard): Rounds {
    const { context, documents, repair, choice } = this.#site.parts
    const send = (to: NodeId, inner: EngineMessage): void => {
      const message = { version: this.#site.layout.version, shard: shard.index, message: context.codec.encode(inner) }
      context.emit({ type: 'send', to, bytes: encode(shardMessage, message, SHARD), cause: 'repair' })
    }
    const rounds =
      this.#rounds.get(shard) ??
      new Rounds(context, documents.index, repair, choice, { digest: this.#digest(shard), send })
    this.#rounds.set(shard, rounds)
    return rounds
  }
}
