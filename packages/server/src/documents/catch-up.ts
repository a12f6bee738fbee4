/**
 * Computes the data that a client is missing: changes if the log still has them, otherwise a snapshot, possibly
 * slightly old and followed by the later changes. A document that is not in memory is sent in its stored form.
 * `isLacking` detects the reverse case, in which the server is missing changes.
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
import { checkCatchUp, isMigratedAgain } from './lost-migrations.ts'
import { actorOf } from './session-refusal.ts'
import { isShortTail, readBundle, readStoredState } from './stored-state.ts'
import type { Transfers } from './transfer-cache.ts'

/** Cached metadata of a document that was sent in its stored form, without being loaded. */
interface Served {
  readonly incarnation: string
  readonly version: number
  readonly chain: ReadonlyMap<ActorId, Known>
}

/** The result for an actor with no stored changes. */
export const UNKNOWN: Known = { known: 0, knownCheck: 0 }

const NOTHING = new Uint8Array(0)

/** Builds catch-up payloads for one document. The caller must hold the document's lock, except where noted. */
export class CatchUps {
  readonly #store: Pick<Store, 'identity' | 'log' | 'snapshot'>
  readonly #transfers: Transfers
  readonly #limits: Pick<SessionLimits, 'updateChangesMax'>
  /** Called with the log entries read for a catch-up that consists of individual changes. */
  readonly #onRead: ((entries: readonly LogEntry[]) => void) | undefined
  /** The transfer id of the last snapshot created or read. */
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

  /** Returns an interrupted transfer's payload if it is still cached and matches the client's state. Needs no lock. */
  resumed(name: string, from: From): CatchUp | undefined {
    const known = this.#transfers.get(name)
    if (known?.after === undefined) return known
    const { storeId } = this.#store.identity
    return from.by === 'position' && from.storeId === storeId && from.version >= known.after ? known : undefined
  }

  /** Returns the data that a client is missing, or the first part of it. Throws `SessionRefusal`. */
  async from(from: From, found: FoundDocument): Promise<CatchUp> {
    const { head } = found
    if (from.by === 'nothing') return this.#snapshot(found, 0)
    if (from.incarnation !== head.incarnation) {
      throw new SessionRefusal('incarnation_mismatch', 'the document has been replaced by a new incarnation')
    }
    if (await isMigratedAgain(from, found)) {
      throw new SessionRefusal('incarnation_mismatch', 'the document has a conflicting migration')
    }
    checkCatchUp(from, found)
    if (from.by === 'vector') return (await this.#sinceVector(from, found)) ?? this.#snapshot(found, 0)
    if (from.storeId !== this.#store.identity.storeId || from.version > head.version) return this.#snapshot(found, 0)
    return (await this.#sincePosition(from.version, head)) ?? this.#snapshot(found, from.version)
  }

  /** Returns an actor's last stored counter and the checksum of its chain of changes. */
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

  /** Returns whether the server has lost changes that it once sent to the client, as after a restore from backup. */
  async isLacking(from: From, found: FoundDocument | undefined): Promise<boolean> {
    if (from.by !== 'vector') return false
    if (found === undefined) return from.entries.length > 0
    return isAhead(from, found)
  }

  /**
   * Returns whether the client's log position is still valid. It is invalid if the store was rolled back and then
   * written to: the client has changes that the server lost, or is missing some from before its position.
   * @param own the client's actor. The client may not have seen the acknowledgement of its last changes.
   */
  async isSameLog(from: From, own: string, found: FoundDocument): Promise<boolean> {
    const { head } = found
    if (from.by !== 'position' || from.entries === undefined || from.incarnation !== head.incarnation) return true
    if (from.version > head.version) return false
    const stored = await this.#counters(found)
    if (from.entries.some(([actor, counter]) => counter > (stored.get(actor) ?? 0))) return false
    const later = await this.#sincePosition(from.version, head)
    // The client will receive a full snapshot, so its position does not matter.
    if (later === undefined) return true
    for (const change of later.payload.length === 0 ? [] : changesOf(later.payload).toReversed()) {
      const { actor, first } = openChange(change).header
      stored.set(actor, first - 1)
    }
    const has = new Map(from.entries)
    return [...stored].every(([actor, counter]) => actor === own || (has.get(actor) ?? 0) >= counter)
  }

  /** Returns each actor's last stored counter. */
  async #counters(found: FoundDocument): Promise<Map<string, number>> {
    const { head, opened } = found
    const isServed = opened === undefined && (this.#isServed(head) || (await this.#serve(head)) !== undefined)
    if (isServed) return new Map([...(this.#served?.chain ?? [])].map(([actor, { known }]) => [actor, known]))
    return new Map((opened ?? (await found.load()))?.doc?.version().entries())
  }

  /** Clears cached state after a store rollback, because version numbers will be reused for other content. */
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
    // The transfer gets no id and cannot be resumed, because a version vector does not identify the payload.
    const payload = doc.changesSince(vector)
    return payload && payload.length <= vectorCatchUpBytesMax ? { payload, version, transfer: '' } : undefined
  }

  /** Returns a snapshot newer than version `after`. It might lack the latest changes. */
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

  /** Reads the stored bytes and caches them for other clients. Returns undefined if the document must be loaded. */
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

/** Returns whether the client's version vector includes changes of this incarnation that the server is missing. */
export async function isAhead(from: From, found: FoundDocument): Promise<boolean> {
  if (from.by !== 'vector' || found.head.incarnation !== from.incarnation) return false
  // Loading the document costs nothing extra, because catching up from a version vector loads it anyway.
  const { doc } = found.opened ?? (await found.load()) ?? {}
  return doc !== undefined && from.entries.some(([actor, counter]) => doc.known(actorOf(actor)) < counter)
}

function knownOf(loaded: LoadedDocument | undefined, author: ActorId): Known {
  const { doc } = loaded ?? {}
  return doc === undefined ? UNKNOWN : { known: doc.known(author), knownCheck: doc.checkOf(author) }
}

/** Returns whether a cached snapshot is usable: the changes after it are few and still in the log. */
function leadsTo({ incarnation, version, compactedVersion }: DocumentHead, base: CatchUp): boolean {
  return (
    base.transfer.startsWith(`${incarnation}/`) &&
    base.version <= version &&
    base.version >= compactedVersion &&
    isShortTail(version - base.version, base.payload.length)
  )
}
