/**
 * A node's replica of one incarnation of a document: its durable frontier, its unstored parts and, while loaded, the
 * document itself. Only durable state is reported to peers, so a crash never invalidates what the node has reported.
 */
import { type ActorId, CoreError, compareActorIds, readChangeRecord, type SchemaDoc, Writer } from '@joinery/core'
import { addHash, type Hash64, type HashKey, hash64, subtractHash, ZERO } from '../hash64.ts'
import type { FrontierEntry, IncarnationKey } from '../messages/messages.ts'
import { type BlockedBytes, BlockedChanges } from './blocked-changes.ts'
import type { Histories } from './histories.ts'
import type { PendingWrite, StagedPart } from './parts.ts'
import { conditionAfter, SOUND, type StoredCondition, type StoredEvent } from './stored-condition.ts'

export class DocumentReplica {
  readonly key: IncarnationKey
  readonly name: string
  /** The epoch in which this node began to store the incarnation. */
  epoch = 0
  /** Undefined if the document is not loaded or was deleted. */
  document: SchemaDoc | undefined
  /** The histories of the document's actors. Set only while the document is loaded. */
  histories: Histories | undefined
  /** Set once the document is deleted. */
  tombstone: Uint8Array | undefined
  /** Changes and snapshots waiting to be stored, in order. The first few may belong to the pending write. */
  staged: StagedPart[] = []
  writing: PendingWrite | undefined
  /** When to try a failed write again. */
  writeAgainAtMs: number | undefined
  /** Whether edits are paused until the pending write ends, because a task needs a fully durable state. */
  isHeld = false
  /** Whether the deletion is waiting for concurrent changes to become durable in the next incarnation. */
  awaitsSuccessor = false
  /** Number of tasks that keep this replica in memory while they wait for another replica to load. */
  pins = 0
  /** The hash that currently represents this replica in the digest. */
  digestItem: Hash64 | undefined
  /** The total number of parts staged so far, and how many of them are durable. */
  stagedCount = 0
  storedCount = 0
  /** The total stored size of the document, and the size of its base snapshot. */
  logBytes = 0
  snapshotBytes = 0
  /** Tasks that need the document in memory. */
  onceLoaded: (() => void)[] = []
  /** Tasks to run when `storedCount` reaches `count`. */
  onceDurable: { readonly count: number; readonly task: () => void }[] = []
  /** Whether a read from the store is queued, running or due to be repeated. */
  loading = false
  /** Counts of requested and completed full rewrites of the stored document. */
  rewrites = 0
  rewritten = 0
  readonly blocked: BlockedChanges
  /** Recently received changes, oldest first. */
  recent: { readonly actor: ActorId; readonly first: number; readonly atMs: number }[] = []
  readonly #key: HashKey
  /** The last durable change of each actor. Empty while the document is not in memory. */
  readonly #durable = new Map<ActorId, FrontierEntry>()
  /** Sum of the hashes of the `#durable` entries, so that updates take constant time for any number of actors. */
  #sum: Hash64 = ZERO
  #condition: StoredCondition = SOUND

  constructor(key: IncarnationKey, hashKey: HashKey, blocked: BlockedBytes) {
    this.key = key
    this.blocked = new BlockedChanges(blocked)
    this.name = nameOfKey(key)
    this.#key = hashKey
  }

  /** What is known about the stored content. */
  get condition(): StoredCondition['kind'] {
    return this.#condition.kind
  }

  /** Records an event that changes what is known about the stored content. */
  note(event: StoredEvent): void {
    this.#condition = conditionAfter(this.#condition, event)
  }

  /** Whether the document is deleted, even if its tombstone is not in memory. */
  get isDeleted(): boolean {
    return this.tombstone !== undefined || this.condition === 'evicted'
  }

  /** Whether the document predates signing, so peers that require signatures would refuse it. */
  get isPrivate(): boolean {
    return this.histories?.isPrivate === true && this.tombstone === undefined
  }

  get sum(): Hash64 {
    return this.#sum
  }

  /** Restores the frontier hash (`sum`) from the stored summary. */
  restore(sum: Hash64): void {
    this.#sum = sum
  }

  /** Sets the document and marks all of its content as durable. */
  useDocument(document: SchemaDoc): void {
    this.document = document
    this.#durable.clear()
    this.#sum = ZERO
    this.markDurable(document.chain())
  }

  /** Records a change that this node has just made, and returns the part to stage. */
  written(made: Uint8Array): StagedPart {
    const bytes = made.slice()
    const change = readChangeRecord(bytes)
    const { header, check } = change
    this.histories?.written(change)
    const knows = [{ actor: header.actor, counter: header.first + header.length - 1, check }]
    return { bytes, knows, headers: [header] }
  }

  /** Removes the document from memory. Must not be called while writes are pending. */
  unload(): void {
    this.document = undefined
    this.histories = undefined
    this.blocked.clear()
    this.#durable.clear()
  }

  /** Rolls an actor's durable frontier back to `boundary`, or removes the actor if `boundary` is undefined. */
  truncate(actor: ActorId, boundary: FrontierEntry | undefined): void {
    const known = this.#durable.get(actor)
    if (known !== undefined && known.counter > (boundary?.counter ?? 0)) {
      this.#sum = subtractHash(this.#sum, this.#hashOf(known))
      this.#durable.delete(actor)
      if (boundary !== undefined) this.markDurable([boundary])
    }
  }

  /** Records entries as durable. Order matters: a void change may replace an entry with the same counter. */
  markDurable(entries: readonly FrontierEntry[]): void {
    for (const entry of entries) {
      const known = this.#durable.get(entry.actor)
      if (known !== undefined && known.counter > entry.counter) continue
      if (known !== undefined) this.#sum = subtractHash(this.#sum, this.#hashOf(known))
      this.#durable.set(entry.actor, entry)
      this.#sum = addHash(this.#sum, this.#hashOf(entry))
    }
  }

  /** Returns what `sum` will be once these entries are durable. */
  sumWith(entries: readonly FrontierEntry[]): Hash64 {
    const later = new Map<ActorId, FrontierEntry>()
    let sum = this.#sum
    for (const entry of entries) {
      const known = later.get(entry.actor) ?? this.#durable.get(entry.actor)
      if (known !== undefined && known.counter > entry.counter) continue
      if (known !== undefined) sum = subtractHash(sum, this.#hashOf(known))
      later.set(entry.actor, entry)
      sum = addHash(sum, this.#hashOf(entry))
    }
    return sum
  }

  /** Returns an actor's last durable counter, or 0 if there is none. */
  durable(actor: ActorId): number {
    return this.#durable.get(actor)?.counter ?? 0
  }

  entry(actor: ActorId): FrontierEntry | undefined {
    return this.#durable.get(actor)
  }

  /** The last durable change of each actor, ascending by actor. */
  entries(): FrontierEntry[] {
    return [...this.#durable.values()].sort((a, b) => compareActorIds(a.actor, b.actor))
  }

  /** Computes the hash that represents this replica in a digest. Every durable change alters it. */
  item(): Hash64 {
    const writer = Writer.take()
    writer.string(this.key.document)
    writer.string(this.key.incarnation)
    const { tombstone } = this
    if (tombstone !== undefined) {
      writer.byte(1)
      writer.append(tombstone)
    } else writeHalves(writer, this.#sum)
    const item = hash64(this.#key, writer.bytes, writer.length)
    writer.release()
    return item
  }

  #hashOf({ actor, counter, check }: FrontierEntry): Hash64 {
    const writer = Writer.take()
    writer.string(actor)
    writer.varint(counter)
    writer.varint(check)
    const hash = hash64(this.#key, writer.bytes, writer.length)
    writer.release()
    return hash
  }

  /** Returns a snapshot, or undefined if the document is not loaded or has types unknown to this build. */
  snapshot(): Uint8Array | undefined {
    return this.document && snapshotOf(this.document)
  }

  /** Runs a task once everything staged so far is durable, or immediately if nothing is staged. */
  whenDurable(task: () => void): void {
    if (this.staged.length === 0) task()
    else this.onceDurable.push({ count: this.stagedCount, task })
  }

  /** Returns the first counter of each actor's changes received after `atMs`. Prunes older entries from `recent`. */
  youngerThan(atMs: number): ReadonlyMap<ActorId, number> {
    const old = this.recent.findIndex((each) => each.atMs > atMs)
    this.recent.splice(0, old < 0 ? this.recent.length : old)
    const young = new Map<ActorId, number>()
    for (const { actor, first } of this.recent) if (!young.has(actor)) young.set(actor, first)
    return young
  }
}

/** Returns a snapshot, or undefined if the document has types unknown to this build. */
export function snapshotOf(document: SchemaDoc): Uint8Array | undefined {
  try {
    return document.snapshot()
  } catch (error) {
    if (error instanceof CoreError && error.code === 'CORE_FORMAT_UNSUPPORTED') return undefined
    throw error
  }
}

function writeHalves(writer: Writer, { high, low }: Hash64): void {
  writer.byte(0)
  writer.varint(high)
  writer.varint(low)
}

/** Encodes an incarnation key as a string for use in maps. */
export function nameOfKey({ document, incarnation }: IncarnationKey): string {
  return `${incarnation.length}:${incarnation}${document}`
}

/** The inverse of `nameOfKey`. */
export function keyOfName(name: string): IncarnationKey {
  const from = name.indexOf(':') + 1
  const to = from + Number(name.slice(0, from - 1))
  return { document: name.slice(to), incarnation: name.slice(from, to) }
}
