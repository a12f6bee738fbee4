/** Loads documents from the store by reading the latest snapshot and the changes after it. */
import {
  type Actor,
  type ActorId,
  actorId,
  type ChangeHeader,
  Doc,
  isSnapshot,
  openChange,
  replicaId,
} from '@joinery/core'
import { deferRepairs } from '@joinery/core/internal'
import {
  blocksOf,
  type DocumentHead,
  type DocumentKey,
  type LogEntry,
  readConsistently,
  readContent,
  readLog,
  type Store,
} from '@joinery/sync'
import { Arrivals, SERVER } from './arrivals.ts'
import { arrivedWith, documentAttributes, isOfServer, subjectOf } from './attributes.ts'
import { RunActors } from './run-actor.ts'
import { readSnapshotAttributes } from './snapshot-attributes.ts'
import { totalWeight, weightOf } from './weight.ts'
import { yieldToEventLoop } from './yield-to-event-loop.ts'

export interface LoadedDocument {
  readonly head: DocumentHead
  /** The document's content, or undefined if the document is deleted. */
  readonly doc: Doc | undefined
  readonly arrivals: Arrivals
  /** The encoded size of the snapshot and the changes in memory. */
  readonly bytes: number
  /** The weight of the content, or more if changes have overwritten or deleted some. See `weightOf`. */
  readonly weight: number
  /** `bytes` without the in-memory log, if known. */
  readonly baseBytes?: number | undefined
}

/** A document that is not deleted. */
export type ExistingDocument = LoadedDocument & { readonly doc: Doc }

/** A document whose head is known, but whose content may not be loaded. */
export interface FoundDocument {
  readonly head: DocumentHead
  /** The document, if it is in memory. */
  readonly opened: LoadedDocument | undefined
  /** Loads the document; undefined if it no longer exists. */
  load(): Promise<LoadedDocument | undefined>
  /** Whether another server has written to the document since it was loaded. */
  isBehind(): Promise<boolean>
}

/** The number of changes read at a time. */
const PAGE = 250
/** The number of changes applied between yields to the event loop: a few milliseconds' work, even with a cold JIT. */
const TURN = 50

/** Size of an empty document in memory. */
export const EMPTY_BYTES = 2_000

/** What a document counts in a cache. Its log takes memory even if the content has become small. */
export const cachedWeight = ({ weight, bytes }: LoadedDocument): number => Math.max(EMPTY_BYTES + weight, bytes)

/**
 * Creates a writable document from stored blocks, or an empty one. It keeps its history until compaction shortens it
 * (`shorten-log.ts`): with the default limit, a busy document would encode a snapshot in the middle of an edit. Its
 * repairs are made by commits (`rescues.ts`).
 */
export function residentDoc(actor: Actor, incarnation: string, blocks: readonly Uint8Array[] = []): Doc {
  const options = { actor, history: true }
  return deferRepairs(blocks.length === 0 ? new Doc({ incarnation, ...options }) : Doc.load(blocks, options))
}

/** Reads earlier versions of documents. */
export class PastLoader {
  readonly #store: Pick<Store, 'log' | 'snapshot'>
  /** A placeholder actor for past states, which are read-only. */
  readonly #reader: Actor
  readonly #page: number

  constructor(store: Pick<Store, 'log' | 'snapshot'>, clock: Actor['clock'], page: number = PAGE) {
    this.#page = page
    this.#store = store
    this.#reader = { id: actorId(replicaId('reader'), new Uint8Array(12)), clock }
  }

  /**
   * Loads a document at an earlier version for reading. Returns undefined if the history no longer reaches back that
   * far. Yields to the event loop while replaying a long history.
   */
  async at(head: DocumentHead, version: number): Promise<LoadedDocument | undefined> {
    if (version < Math.max(head.compactedVersion, documentAttributes(head).base)) return undefined
    const start = await this.#startFor(head, version)
    return start && this.advance(start, version)
  }

  /** The nearest stored state before a version: the snapshot, or an empty document if the log is complete. */
  async #startFor(head: DocumentHead, version: number): Promise<LoadedDocument | undefined> {
    const { key, incarnation } = head
    const { base } = documentAttributes(head)
    const snapshot = await this.#store.snapshot(key)
    if (snapshot?.incarnation === incarnation && snapshot.version <= version) {
      const doc = Doc.load(snapshot.bytes, { actor: this.#reader })
      const { arrivals } = readSnapshotAttributes(snapshot.attributes)
      const bytes = EMPTY_BYTES + snapshot.bytes.length
      return { head: { ...head, version: snapshot.version }, doc, arrivals, bytes, weight: weightOf(snapshot.bytes) }
    }
    if (head.compactedVersion > base) return undefined
    const doc = new Doc({ actor: this.#reader, incarnation })
    return { head: { ...head, version: base }, doc, arrivals: new Arrivals(), bytes: EMPTY_BYTES, weight: 0 }
  }

  /** Advances a state returned by `at` to a later version, in place. Returns undefined if the changes are gone. */
  async advance(past: LoadedDocument, version: number): Promise<LoadedDocument | undefined> {
    const { head, doc, arrivals } = past
    const turn = this.#page > PAGE ? this.#page : TURN
    let { bytes, weight } = past
    for (let after = head.version; after < version; after += this.#page) {
      const entries = await readLog(this.#store, head, { after, upTo: Math.min(version, after + this.#page) })
      if (entries === undefined) return undefined
      for (const [i, entry] of entries.entries()) {
        doc?.apply(entry.change)
        noteArrival(arrivals, entry)
        bytes += entry.change.length
        weight += weightOf(entry.change)
        if (i % turn === turn - 1) await yieldToEventLoop()
      }
    }
    return { head: { ...head, version }, doc, arrivals, bytes, weight }
  }
}

/** Frees memory before a document is decoded. */
export type MakeRoom = (key: DocumentKey) => Promise<void> | undefined

export class DocumentLoader extends PastLoader {
  readonly actors: RunActors
  readonly #store: Store
  readonly #servers: readonly ActorId[]
  readonly #makeRoom: MakeRoom | undefined

  /**
   * @param actor the author of the changes that this server makes to loaded documents.
   * @param servers the actors of all servers on the store. Older snapshots do not mark them as server actors.
   */
  constructor(store: Store, actor: Actor, servers: readonly ActorId[] = [], makeRoom?: MakeRoom) {
    super(store, actor.clock)
    this.#store = store
    this.actors = new RunActors(actor, store)
    this.#servers = servers
    this.#makeRoom = makeRoom
  }

  /** Loads the current state, or undefined if the document never existed. Retries after a concurrent compaction. */
  load(key: DocumentKey): Promise<LoadedDocument | undefined> {
    return readConsistently(this.#store, key, async (head) =>
      head.deleted
        ? { head, doc: undefined, arrivals: new Arrivals(), bytes: EMPTY_BYTES, weight: 0 }
        : this.#current(head),
    )
  }

  async #current(head: DocumentHead): Promise<LoadedDocument | undefined> {
    await this.#makeRoom?.(head.key)
    const content = await readContent(this.#store, head)
    if (content === undefined) return undefined
    const { snapshot, log } = content
    // A truncated log without a snapshot implies a deletion. Reading the tombstone reports damage if it is missing.
    if (!snapshot && head.compactedVersion > 0 && head.compactedVersion > documentAttributes(head).base)
      await this.#store.tombstone(head.key)
    const arrivals = snapshot === undefined ? new Arrivals() : readSnapshotAttributes(snapshot.attributes).arrivals
    for (const server of this.#servers) arrivals.bind(server, SERVER)
    for (const entry of log) noteArrival(arrivals, entry)
    const blocks = blocksOf(content)
    const doc = residentDoc(this.actors.of(head), head.incarnation, blocks)
    const bytes = blocks.reduce((sum, block) => sum + block.length, EMPTY_BYTES)
    return { head, doc, arrivals, bytes, weight: totalWeight(blocks), baseBytes: snapshot?.bytes.length }
  }
}

/** Records the version and sender of a stored entry's dots. Decodes the change's header unless it is given. */
export function noteArrival(arrivals: Arrivals, entry: LogEntry, header?: ChangeHeader): void {
  const { change, version } = entry
  if (isSnapshot(change)) {
    for (const [actor, first, last] of arrivedWith(entry)) arrivals.add(actor, { first, last, version })
    return
  }
  const { actor, first, length } = header ?? openChange(change).header
  arrivals.add(actor, { first, last: first + length - 1, version })
  if (arrivals.ownerOf(actor) !== undefined) return
  const owner = subjectOf(entry) ?? (isOfServer(entry) ? SERVER : undefined)
  if (owner !== undefined) arrivals.bind(actor, owner)
}
