/**
 * Moves the documents that this node no longer owns. It offers their durable state to the owners, which fetch what they
 * lack. Once a whole shard is copied and closed, it drops each document whose incarnations all owners confirm.
 * DESIGN.md explains why that is safe.
 */
import { pushTo } from '@joinery/core/internal'
import { backoffMs } from '../../backoff.ts'
import type { DocumentReplica } from '../documents/replica.ts'
import { sameHash, ZERO } from '../hash64.ts'
import type { IncarnationKey, NodeId } from '../messages/messages.ts'
import { Closing } from './closing.ts'
import { holdsCredits, passCredits } from './credits.ts'
import type { Shard } from './layout.ts'
import { Offers, type State } from './offers.ts'
import type { DropRecord, HandOverStatus } from './ports.ts'
import { incarnationsFrom, isIdle, whenStored } from './replicas.ts'
import type { ShardDigests } from './shard-digests.ts'
import type { Site } from './site.ts'
import { gather } from './tasks.ts'

/** The number of offers under way, and of documents in each. */
const OFFERS_MAX = 16
const OFFERED_MAX = 64
/** The pause before a shard's next offer if nothing was confirmed. It grows with each pass over the shard. */
const PAUSE = { minMs: 400, maxMs: 5_000 }

/** A shard that is leaving. */
interface Move {
  readonly shard: Shard
  /** One for each owner. */
  readonly offers: readonly Offers[]
  /** The incarnations of each document, in the order of the next offers. */
  readonly documents: Map<string, IncarnationKey[]>
  /** Nothing is dropped before all is copied: a drop ends this node's whole copy, and its actor in the whole shard. */
  stage: 'copying' | 'closing' | 'dropping'
  /** The documents that all owners have confirmed at some time, without credits of this node. */
  readonly copied: Set<string>
  /** The number of documents offered since one was last confirmed. */
  unconfirmed: number
}

interface Confirmed {
  readonly move: Move
  readonly states: readonly State[]
}

export class HandOver {
  readonly #site: Site
  readonly #digests: ShardDigests
  readonly #moves = new Map<Shard, Move>()
  /** The moves that wait for their turn to make an offer. */
  #ready: Move[] = []
  #offers = 0
  #closing: Closing
  /** The documents that wait to be dropped. */
  readonly #confirmed = new Map<string, Confirmed>()
  #done = 0
  /** The records of the pending drop. */
  #records: readonly DropRecord[] = []

  constructor(site: Site, digests: ShardDigests) {
    this.#site = site
    this.#digests = digests
    this.#closing = new Closing(site)
  }

  /** Returns the shards that have yet to be handed over to an owner. */
  shardsFor(owner: NodeId): Shard[] {
    const moving = [...this.#moves.keys()].filter(({ owners }) => owners.includes(owner))
    return [...new Set([...moving, ...this.#closing.untold(owner)])]
  }

  get remaining(): number {
    return [...this.#moves.values()].reduce((sum, { documents }) => sum + documents.size, this.#site.dropping.size)
  }

  status(): HandOverStatus {
    const moves = [...this.#moves.values()]
    const to = new Set(moves.flatMap(({ shard }) => shard.owners))
    const copied = moves.reduce((sum, move) => sum + move.copied.size, 0)
    return { remaining: this.remaining, done: this.#done, ...(copied > 0 && { copied }), to: [...to].sort() }
  }

  /** Finds the documents that a new layout assigns to others, and discards all confirmations. */
  reset(): void {
    const { index } = this.#site.parts.documents
    const isInterrupted = [...this.#moves.values()].some(({ stage }) => stage === 'dropping')
    this.#site.hasOutdatedActors ||= isInterrupted || this.#site.dropping.size > 0
    this.#renewActors()
    this.#moves.clear()
    this.#closing = new Closing(this.#site)
    this.#confirmed.clear()
    this.#done = 0
    const isLeaving = (shard: Shard): boolean => this.#digests.of(shard).count > 0 && !this.#site.owns(shard)
    if (this.#site.layout.shards.some(isLeaving)) for (const key of index.keys()) this.#consider(key)
    for (const { key, digestItem } of index.all()) if (digestItem === undefined) this.#consider(key)
    for (const shard of this.#site.layout.shards) {
      if (!this.#site.owns(shard) && !this.#moves.has(shard)) this.#closing.close(shard)
    }
    this.#ready = [...this.#moves.values()]
    this.#next()
  }

  /** If a shard returns in the middle of its drop, a loaded document would collect credits under the retired actor. */
  #renewActors(): void {
    const site = this.#site
    if (!site.hasOutdatedActors || site.dropping.size > 0) return
    site.hasOutdatedActors = false
    site.parts.documents.residents.evict(1)
  }

  #consider(key: IncarnationKey): void {
    const shard = this.#site.shardOf(key)
    if (this.#site.owns(shard)) return
    const move: Move = this.#moves.get(shard) ?? {
      shard,
      offers: shard.owners.map((owner) => new Offers(this.#site, shard, owner)),
      documents: new Map(),
      stage: 'copying',
      copied: new Set(),
      unconfirmed: 0,
    }
    this.#moves.set(shard, move)
    pushTo(move.documents, key.document, key)
  }

  #next(): void {
    while (this.#offers < OFFERS_MAX && this.#ready.length > 0) {
      const move = this.#ready.shift() as Move
      if (!this.#isCurrent(move)) continue
      this.#offers += 1
      this.#offer(move, () => this.#site.delays.after(0, () => this.#offered(move)))
    }
  }

  #isCurrent(move: Move): boolean {
    return this.#moves.get(move.shard) === move
  }

  #offered(move: Move): void {
    this.#offers -= 1
    this.#drop()
    if (move.stage === 'copying' && move.copied.size === move.documents.size && this.#isCurrent(move)) this.#close(move)
    else this.#resume(move)
    this.#next()
  }

  #close(move: Move): void {
    move.stage = 'closing'
    this.#closing.close(move.shard, () => {
      move.stage = 'dropping'
      this.#resume(move)
    })
  }

  #resume(move: Move): void {
    const passes = Math.floor(move.unconfirmed / (move.documents.size + 1))
    const pauseMs = move.unconfirmed === 0 ? 0 : this.#site.parts.context.jitter(backoffMs(passes, PAUSE))
    this.#site.delays.after(pauseMs, () => {
      this.#ready.push(move)
      this.#next()
    })
  }

  #offer(move: Move, then: () => void): void {
    const { owners } = move.shard
    const documents = owners.some((node) => this.#site.isResponsive(node)) ? this.#nextDocuments(move) : []
    move.unconfirmed += Math.max(1, documents.length)
    const keys = documents.flatMap((document) => this.#keysOf(move, document))
    gather<IncarnationKey, State[]>(
      keys,
      (key, done) => whenStored(this.#site, key, (replica) => done(replica ? [stateOf(replica)] : [])),
      (states) => {
        const offered = states.flat()
        const ask = (offers: Offers, done: (confirmed: readonly State[]) => void): void => offers.make(offered, done)
        gather(move.offers, ask, (answers) => {
          const confirmed = offered.filter((state) => answers.every((answer) => answer.includes(state)))
          if (!this.#isCurrent(move)) return then()
          this.#note(move, documents, confirmed)
          this.#passCredits(move, confirmed, then)
        })
      },
    )
  }

  /** Takes the next documents, and moves them to the end so that one that is stuck does not hold up the others. */
  #nextDocuments({ documents, stage, copied }: Move): string[] {
    const next: [string, IncarnationKey[]][] = []
    for (const each of documents) {
      const isDone = stage === 'copying' ? copied.has(each[0]) : this.#confirmed.has(each[0])
      if (!isDone && next.push(each) === OFFERED_MAX) break
    }
    for (const [document, keys] of next) {
      documents.delete(document)
      documents.set(document, keys)
    }
    return next.map(([document]) => document)
  }

  /** Returns a document's incarnations, including those that a deletion has made it carry over to. */
  #keysOf({ documents }: Move, document: string): IncarnationKey[] {
    const keys = new Map<string, IncarnationKey>()
    for (const known of documents.get(document) ?? []) {
      if (keys.has(known.incarnation)) continue
      for (const key of incarnationsFrom(this.#site, known)) keys.set(key.incarnation, key)
    }
    return [...keys.values()]
  }

  #note(move: Move, documents: readonly string[], confirmed: readonly State[]): void {
    for (const document of documents) {
      const each = { move, states: confirmed.filter(({ key }) => key.document === document) }
      if (!this.#isDroppable(document, each)) continue
      move.copied.add(document)
      if (move.stage === 'dropping') this.#confirmed.set(document, each)
      move.unconfirmed = 0
    }
  }

  #passCredits(move: Move, confirmed: readonly State[], then: () => void): void {
    const held = confirmed.filter(({ hasCredits }) => hasCredits)
    gather<State, void>(held, ({ key }, done) => passCredits(this.#site, key, move.shard, done), then)
  }

  /** Whether the confirmed states are still all that this node has of a document. */
  #isDroppable(document: string, { move, states }: Confirmed): boolean {
    const { index } = this.#site.parts.documents
    if (this.#keysOf(move, document).length !== states.length || this.#site.awaitedCredits.has(document)) return false
    return states.every(({ key, item, hasCredits }) => {
      if (hasCredits) return false
      const replica = index.find(key)
      return replica !== undefined && isIdle(replica) && sameHash(replica.digestItem ?? ZERO, item)
    })
  }

  #drop(): void {
    const { dropping, drops, layout, outputs } = this.#site
    if (dropping.size > 0) return
    const lives = [...this.#confirmed].flatMap(([document, each]) =>
      this.#isDroppable(document, each) ? this.#forget(document, each) : [],
    )
    this.#confirmed.clear()
    if (lives.length === 0) return
    for (const { document } of lives) dropping.add(document)
    this.#records = drops.recordsFor(layout, dropping)
    outputs.push({ type: 'drop', lives, records: this.#records })
  }

  /** Removes a document from memory, and returns its stored incarnations. */
  #forget(document: string, { move, states }: Confirmed): IncarnationKey[] {
    const { index, residents } = this.#site.parts.documents
    const stored = states.map(({ key }) => key)
    for (const key of [...stored, ...(move.documents.get(document) ?? [])]) {
      const replica = index.peek(key)
      if (replica !== undefined) residents.forget(replica)
    }
    move.documents.delete(document)
    move.copied.delete(document)
    if (move.documents.size === 0) this.#moves.delete(move.shard)
    return stored
  }

  dropped(): void {
    this.#site.drops.add(this.#records)
    this.#done += this.#site.dropping.size
    this.#site.dropping.clear()
    this.#renewActors()
    this.#drop()
  }
}

function stateOf(replica: DocumentReplica): State {
  const { key, tombstone, digestItem: item = ZERO } = replica
  const hasCredits = holdsCredits(replica.document)
  return {
    key,
    item,
    hasCredits,
    entries: tombstone ? [] : replica.entries(),
    tombstone: tombstone ?? new Uint8Array(0),
  }
}
