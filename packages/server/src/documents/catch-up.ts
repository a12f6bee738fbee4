/**
 * Compares a document with what a client has of it. What the client lacks is sent: changes if the log has them, else a snapshot, which may be slightly old;
 * the changes after it follow. A document that is not in memory is sent as it is stored. `isLacking` is the reverse: the server lacks something.
 */
import { type ActorId, readBundle as changesOf, openChange, VersionVector } from '@joinery/core'
import {
  type CatchUp,
  type DocumentHead,
  type From,
  type Known,
  type LogEntry,
  type SessionLimits,
  SessionRefusal,
  type Store,
} from '@joinery/sync'
import { vectorCatchUpBytesMax } from './limits.ts'
import type { FoundDocument, LoadedDocument } from './loaded-document.ts'
import { isMigratedAgain } from './lost-migrations.ts'
import { actorOf } from './session-refusal.ts'
import { isShortTail, readBundle, readStoredState } from './stored-state.ts'
import type { Transfers } from './transfer-cache.ts'

/** What is remembered of a document that was sent as it is stored. */
interface Served {
  readonly incarnation: string
  readonly version: number
  readonly chain: ReadonlyMap<ActorId, Known>
}

/** For an actor without stored changes. */
export const UNKNOWN: Known = { known: 0, knownCheck: 0 }

const NOTHING = new Uint8Array(0)

/** The catch-ups of one document. The caller holds its lock, except where noted. */
export class CatchUps {
  readonly #store: Pick<Store, 'identity' | 'log' | 'snapshot'>
  readonly #transfers: Transfers
  readonly #limits: Pick<SessionLimits, 'updateChangesMax'>
  /** Gets the entries whose changes a client is sent one by one. */
  readonly #onRead: ((entries: readonly LogEntry[]) => void) | undefined
  /** Name of the last snapshot that was made or read. */
  #base: string | undefined
  #served: Served | undefined

  constructor(
    store: Pick<Store, 'identity' | 'log' | 'snapshot'>,
    transfers: Transfers,
    limits: Pick<SessionLimits, 'updateChangesMax'>,
    onRead?: (entries: readonly LogEntry[]) => void,
  ) {
    this.#onRead = onRead
    this.#store = store
    this.#transfers = transfers
    this.#limits = limits
  }

  /** The payload of an interrupted transfer, if it is still kept and fits what the client has. Needs no lock. */
  resumed(name: string, from: From): CatchUp | undefined {
    const known = this.#transfers.get(name)
    if (known?.after === undefined) return known
    const { storeId } = this.#store.identity
    return from.by === 'position' && from.storeId === storeId && from.version >= known.after ? known : undefined
  }

  /** What a client lacks, or the first part of it. Throws `SessionRefusal`. */
  async from(from: From, found: FoundDocument): Promise<CatchUp> {
    const { head } = found
    if (from.by === 'nothing') return this.#snapshot(found, 0)
    if (from.incarnation !== head.incarnation) {
      throw new SessionRefusal('incarnation_mismatch', 'the document has another incarnation now')
    }
    if (await isMigratedAgain(from, found)) {
      throw new SessionRefusal('incarnation_mismatch', 'the document has been migrated again')
    }
    if (from.by === 'vector') return (await this.#sinceVector(from, found)) ?? this.#snapshot(found, 0)
    if (from.storeId !== this.#store.identity.storeId || from.version > head.version) return this.#snapshot(found, 0)
    return (await this.#sincePosition(from.version, head)) ?? this.#snapshot(found, from.version)
  }

  /** How much of an actor's changes is stored. */
  async known(author: ActorId, found: FoundDocument): Promise<Known> {
    if (found.head.deleted) return UNKNOWN
    if (found.opened !== undefined) {
      this.#served = undefined
      return knownOf(found.opened, author)
    }
    if (!this.#isServed(found.head) && (await this.#serve(found.head)) === undefined) {
      return knownOf(await found.load(), author)
    }
    return this.#served?.chain.get(author) ?? UNKNOWN
  }

  /** Whether this server lacks changes that the client had received from it, because it was restored from a backup. */
  async isLacking(from: From, found: FoundDocument | undefined): Promise<boolean> {
    if (from.by !== 'vector') return false
    if (found === undefined) return from.entries.length > 0
    return isAhead(from, found)
  }

  /**
   * Whether a position means what it did when the client was there. It does not in a store that was set back and
   * written to since: then the client has changes that are missing here, or lacks some from before its position.
   * @param own the client's actor. The client may not have seen the acknowledgement of its last changes.
   */
  async isSameLog(from: From, own: string, found: FoundDocument): Promise<boolean> {
    const { head } = found
    if (from.by !== 'position' || from.entries === undefined || from.incarnation !== head.incarnation) return true
    if (from.version > head.version) return false
    const stored = await this.#counters(found)
    if (from.entries.some(([actor, counter]) => counter > (stored.get(actor) ?? 0))) return false
    const later = await this.#sincePosition(from.version, head)
    // The client is sent the whole document.
    if (later === undefined) return true
    for (const change of later.payload.length === 0 ? [] : changesOf(later.payload).toReversed()) {
      const { actor, first } = openChange(change).header
      stored.set(actor, first - 1)
    }
    const has = new Map(from.entries)
    return [...stored].every(([actor, counter]) => actor === own || (has.get(actor) ?? 0) >= counter)
  }

  /** The last stored dot of each actor. */
  async #counters(found: FoundDocument): Promise<Map<string, number>> {
    const { head, opened } = found
    const isServed = opened === undefined && (this.#isServed(head) || (await this.#serve(head)) !== undefined)
    if (isServed) return new Map([...(this.#served?.chain ?? [])].map(([actor, { known }]) => [actor, known]))
    return new Map((opened ?? (await found.load()))?.doc?.version().entries())
  }

  /** The store was set back, so its versions will get other content. */
  forget(): void {
    this.#base = undefined
    this.#served = undefined
  }

  async #sincePosition(after: number, head: DocumentHead): Promise<CatchUp | undefined> {
    const { version, incarnation } = head
    if (after === version) return { payload: NOTHING, version, transfer: '' }
    const transfer = `${incarnation}/${after}-${version}`
    const known = this.#transfers.get(transfer)
    if (known !== undefined) return known
    const payload = await readBundle(this.#store, head, {
      after,
      changesMax: this.#limits.updateChangesMax,
      onRead: this.#onRead,
    })
    return payload && this.#transfers.keep({ payload, version, transfer, after })
  }

  async #sinceVector(
    { entries }: Extract<From, { by: 'vector' }>,
    { opened, load }: FoundDocument,
  ): Promise<CatchUp | undefined> {
    const { doc, head } = opened ?? (await load()) ?? {}
    if (doc === undefined || head === undefined) return undefined
    const { version } = head
    const vector = new VersionVector(entries.map(([actor, counter]) => [actorOf(actor), counter]))
    const order = doc.version().compare(vector)
    if (order === 'equal' || order === 'before') return { payload: NOTHING, version, transfer: '' }
    // Without a name the transfer cannot be resumed: a version vector does not identify the payload.
    const payload = doc.changesSince(vector)
    return payload && payload.length <= vectorCatchUpBytesMax ? { payload, version, transfer: '' } : undefined
  }

  /** The document, possibly without its last changes, at a later version than the client has. */
  async #snapshot(found: FoundDocument, after: number): Promise<CatchUp> {
    const { head, opened } = found
    const kept = this.#base === undefined ? undefined : this.#transfers.get(this.#base)
    if (kept !== undefined && kept.version > after && leadsTo(head, kept)) return kept
    const stored = opened === undefined ? await this.#serve(head) : undefined
    if (stored !== undefined && stored.version > after) return stored
    return this.#fresh(opened ?? (await found.load()), head)
  }

  #fresh(loaded: LoadedDocument | undefined, before: DocumentHead): CatchUp {
    const { head, doc } = loaded ?? { head: before, doc: undefined }
    const { version, incarnation } = head
    if (doc === undefined) return { payload: NOTHING, version, transfer: '' }
    const transfer = `${incarnation}/${version}`
    return this.#transfers.get(transfer) ?? this.#keepBase({ payload: doc.snapshot(), version, transfer })
  }

  #keepBase(base: CatchUp): CatchUp {
    this.#base = base.transfer
    return this.#transfers.keep(base)
  }

  #isServed({ incarnation, version }: DocumentHead): boolean {
    return this.#served?.version === version && this.#served.incarnation === incarnation
  }

  /** Reads the stored document, and keeps it for other clients; undefined if the document should be loaded. */
  async #serve(head: DocumentHead): Promise<CatchUp | undefined> {
    const stored = await readStoredState(this.#store, head)
    if (stored === undefined) return undefined
    const { incarnation, version } = head
    const { snapshot, tail, tailFrom, chain } = stored
    this.#served = { incarnation, version, chain }
    const changes = { payload: tail ?? NOTHING, version, transfer: `${incarnation}/${tailFrom}-${version}` }
    if (snapshot === undefined) return this.#keepBase(changes)
    if (tail !== undefined) this.#transfers.keep({ ...changes, after: tailFrom })
    const transfer = `${incarnation}/${snapshot.version}`
    return this.#keepBase({ payload: snapshot.bytes, version: snapshot.version, transfer })
  }
}

/** Whether a version vector has changes that the same incarnation lacks here. */
export async function isAhead(from: From, found: FoundDocument): Promise<boolean> {
  if (from.by !== 'vector' || found.head.incarnation !== from.incarnation) return false
  // Catching up from a version vector needs the loaded document anyway.
  const { doc } = found.opened ?? (await found.load()) ?? {}
  return doc !== undefined && from.entries.some(([actor, counter]) => doc.known(actorOf(actor)) < counter)
}

function knownOf(loaded: LoadedDocument | undefined, author: ActorId): Known {
  const { doc } = loaded ?? {}
  return doc === undefined ? UNKNOWN : { known: doc.known(author), knownCheck: doc.checkOf(author) }
}

/** Whether the changes after a snapshot are still in the log, and few. */
function leadsTo({ incarnation, version, compactedVersion }: DocumentHead, base: CatchUp): boolean {
  return (
    base.transfer.startsWith(`${incarnation}/`) &&
    base.version <= version &&
    base.version >= compactedVersion &&
    isShortTail(version - base.version, base.payload.length)
  )
}
