/** Manages a document's server subscription: the connection it uses and the state it resumes from. */

import type { FieldSpecs } from '@joinery/core'
import { type BareDoc, lateWritesIn, usesCollections, usesSeeds } from '@joinery/core/internal'
import {
  type AccessState,
  type FollowedEvents,
  type RemoteOptions,
  SessionRefusal,
  type StoredThere,
} from '@joinery/sync'
import { BareRemote, type ShortBundles } from '@joinery/sync/internal'
import { builtIn } from '../common/features.ts'
import { refusedError } from '../common/refused-error.ts'
import type { Session } from '../connection/connections.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import { beginsWithSeed, type LocalChange, localChange, nameOf } from '../local/pending-changes.ts'
import { makeRepair } from '../local/repairs.ts'
import type { RebuiltState, ReplicaState } from '../local/replica-state.ts'
import { forIncarnation } from '../local/restamp.ts'
import { stateOf } from '../refusals/rebuild.ts'
import type { StashedEdits } from '../refusals/stashed-edits.ts'
import type { ReplicaOptions } from './context.ts'

/** The pending changes that the server's copy lacks. */
export interface OwnOnTop<S extends FieldSpecs> {
  readonly pending: LocalChange[]
  /** Set if the edits had to be made again: the resulting document, which has a new actor. */
  readonly doc?: BareDoc<S> | undefined
}

/** Offers the server what it has lost of a document. */
export interface Restorer extends StoredThere {
  /** Called when the server has declined the offer. */
  refused?(): void
  permitted?(access: AccessState): void
}

export interface SubscriptionHooks {
  readonly shortBundles?: ShortBundles
  restorer?<S extends FieldSpecs>(copy: LocalCopy<S>, session: Session, withholds?: () => boolean): Restorer
  /**
   * Called when a blank copy meets the server's. Returns undefined if the pending changes can be sent as they are,
   * and `waits` if they cannot be merged until both have the same migrations.
   * @param there the server's document, loaded from `base`.
   * @param own the pending changes, rewritten for its incarnation.
   */
  reseed?<S extends FieldSpecs>(
    copy: LocalCopy<S>,
    stashed: StashedEdits<S>,
    there: BareDoc<S>,
    base: readonly Uint8Array[],
    own: readonly LocalChange[],
  ): OwnOnTop<S> | 'waits' | undefined
  /** Called when the server has stored local changes. */
  stored?(id: string, changes: readonly { readonly bytes: Uint8Array }[]): void
  /** Called after an update from the server has been applied. */
  received?(id: string, payload: Uint8Array): void
}

interface SubscriptionParts<S extends FieldSpecs> {
  readonly features: Iterable<SubscriptionHooks>
  readonly stashed: StashedEdits<S>
  /** Called when the subscription's state changes or the server refuses something. */
  readonly onStatus: () => void
  readonly onStored: () => void
  /** Called when the server temporarily declines changes. */
  readonly onHeld: (refusal: SessionRefusal) => void
  /** Called when the server reports this device's permissions. */
  readonly onAccess: (access: AccessState) => void
}

export class Subscription<S extends FieldSpecs> {
  readonly #options: ReplicaOptions<S>
  readonly #copy: LocalCopy<S>
  readonly #parts: SubscriptionParts<S>
  readonly #restorer: Restorer
  #session: Session
  /** The session to use for the next subscription. */
  #next: Session
  /** The one subscription that the session has for this replica. It may belong to an earlier state. */
  #remote: BareRemote | undefined
  #hasEnded = false
  /** The id of the server store that was last known to hold this incarnation of the document. */
  #storeId: string | undefined
  /** The server's document, while the edits of a blank copy wait for a migration. It is then downloaded again. */
  unmerged: BareDoc<S> | undefined

  constructor(options: ReplicaOptions<S>, copy: LocalCopy<S>, parts: SubscriptionParts<S>) {
    this.#options = options
    this.#copy = copy
    this.#parts = parts
    this.#session = options.context.session
    this.#next = this.#session
    this.#restorer = builtIn(parts.features, 'restorer')(copy, this.#session, options.withholds)
  }

  /** The id of the server's store; empty while disconnected. */
  get storeId(): string {
    return this.#session.storeId
  }

  /** Whether the server's current store is the one that last had the local incarnation. */
  get isSameStore(): boolean {
    const { log, state } = this.#copy
    return (this.#storeId ?? log?.record.storeId ?? state.position?.storeId) === this.storeId
  }

  /** Whether the document is known to have been deleted and recreated on the server. False if the server lost it. */
  get isSuperseded(): boolean {
    return this.isSameStore && !this.#copy.state.remote?.isLost
  }

  #foundIn(storeId: string): void {
    this.#storeId = storeId
    const { log } = this.#copy
    if (log?.record.storeId !== storeId) log?.mark({ storeId })
  }

  /** Resends whatever the server refused. */
  retry(): void {
    if (this.unmerged) this.begin(this.#copy.state)
    else if (this.#remote) this.#session.retry(this.#remote)
  }

  end(): void {
    this.#hasEnded = true
    this.#copy.extension?.close()
    this.leave()
  }

  leave(): void {
    if (this.#remote) this.#session.unfollow(this.#remote)
    this.#remote = undefined
    this.unmerged = undefined
    this.#session = this.#next
  }

  /** Selects the next connection for future subscriptions. Returns false if it wrapped around to the first. */
  changeConnection(): boolean {
    const { session, sessionAfter } = this.#options.context
    const next = sessionAfter(this.#session)
    this.#next = next ?? session
    return !!next
  }

  /** Resubscribes, resuming from the last position if possible. */
  renew(state: ReplicaState<S>): void {
    const { remote } = state
    // Drop the position if dependencies are missing: a restored server may have a different history up to it.
    state.position = this.unmerged || remote?.refusal?.code === 'missing_dependencies' ? undefined : remote?.position
    this.begin(state)
  }

  /** Subscribes in place of any earlier subscription. */
  begin(state: ReplicaState<S>): void {
    this.leave()
    const { id, type, context, maySend, onPeers, onEvent } = this.#options
    // Do not subscribe if another user has signed in, since the session now belongs to that user.
    if (context.turn.isOver || this.#hasEnded) return
    const { actor, doc, position } = state
    // A seeded document may already exist on the server, so fetch that copy before sending anything.
    const isBlank = !state.synced && (state.pending.length === 0 || beginsWithSeed(state.pending))
    this.#remote = this.#follow(
      {
        id,
        type,
        actor,
        make: (parts) => this.#make(state, parts),
        pending: () => this.#copy.state.pending,
        maySend,
        stored: this.#restorer,
        ...(!isBlank && { doc }),
        ...(position && { position }),
      },
      {
        onPeers: (peers) => onPeers(this.#copy.tabs?.withoutTabs(peers) ?? peers),
        onEvent,
        onAuthors: (authors) => this.#copy.authors.add(authors),
        onAccess: (access) => {
          this.#restorer.permitted?.(access)
          this.#parts.onAccess(access)
        },
        onStatus: this.#parts.onStatus,
        onKnown: (last) => this.#copy.onKnown(last),
        onStored: (changes) => {
          this.#foundIn(this.#session.storeId)
          this.#parts.onStored()
          this.#copy.onStored(new Set(changes.map(nameOf)))
          for (const feature of this.#parts.features) feature.stored?.(id, changes)
        },
        onHeld: this.#parts.onHeld,
        onUpdate: (payload, to) => {
          this.#foundIn(to.storeId)
          this.#copy.onUpdate(payload, to)
          for (const feature of this.#parts.features) feature.received?.(id, payload)
        },
        onServerTime: (micros) => context.clock.observe(micros),
        onUnwelcome: () => this.#restorer.refused?.(),
      },
    )
    state.remote = this.#remote
    this.#session.add(this.#remote)
  }

  #follow(options: RemoteOptions, events: FollowedEvents): BareRemote {
    return (
      this.#copy.extension?.follow(options, events) ??
      new BareRemote(options, events, builtIn(this.#parts.features, 'shortBundles'))
    )
  }

  /** Builds a document from the server's content. Used if the local copy was blank when the subscription started. */
  #make({ doc: blank, actor, remote }: ReplicaState<S>, base: readonly Uint8Array[]): BareDoc<S> {
    if (base.length === 0) return blank
    const there = this.#copy.load(base, actor)
    this.#options.schemaless?.beforeMerge?.(there, this.#copy.state.pending)
    // Rebase the local changes, as if they had been made concurrently with the server's content.
    const { features, stashed } = this.#parts
    const all = forIncarnation(this.#copy.state.pending, there.incarnation)
    const onTop = builtIn(features, 'reseed')(this.#copy, stashed, there, base, all)
    if (onTop === 'waits') {
      this.unmerged = there
      throw new SessionRefusal('outdated', 'the document has the seed of another release')
    }
    const { pending: own = all.filter(({ actor, last }) => there.known(actor) < last), doc: repeated } = onTop ?? {}
    if (usesSeeds && repeated) {
      this.#copy.waiters.settle(own[0]?.order)
      // The new actor needs a new subscription.
      void this.replace({ doc: repeated, actor: repeated.actor, base, pending: own, position: remote?.position })
      return there
    }
    if (this.#copy.state.pending.length === 0) {
      this.#copy.enter(Object.assign(this.#copy.begin(there, actor, []), { remote, synced: true }))
      return there
    }
    let rebuilt = stateOf(this.#copy, actor, base, own)
    const repairs =
      usesCollections && lateWritesIn(rebuilt.doc) > 0 && beginsWithSeed(all) ? this.#repairsOf(all, there, base) : []
    if (repairs.length > 0) rebuilt = stateOf(this.#copy, actor, base, [...own, ...repairs])
    this.#copy.waiters.settle(own[0]?.order)
    void this.#copy.replace(rebuilt, remote)
    return rebuilt.doc
  }

  /** Writes the seeded records again that this device has edited, and that the server's copy has purged. */
  #repairsOf(pending: readonly LocalChange[], there: BareDoc<S>, base: readonly Uint8Array[]): LocalChange[] {
    const [copy, seed] = [this.#copy, pending[0] as LocalChange]
    if (there.known(seed.actor) < seed.last) return []
    const bytes = pending.map((change) => change.bytes)
    const edited = copy.load(bytes, there.actor)
    for (const part of base) edited.apply(part)
    const { change, voided } = makeRepair(edited, false)
    if (voided.length > 0) void this.#parts.stashed.stash(voided)
    return change ? [localChange(change, copy.nextOrder(), 'made')] : []
  }

  /** Replaces the state, and resubscribes once the new state has been stored. See `LocalCopy.replace`. */
  async replace(rebuilt: RebuiltState<S>): Promise<boolean> {
    const { refusal } = this.#copy.state
    this.leave()
    const written = this.#copy.replace(rebuilt)
    const { state } = this.#copy
    if (rebuilt.pending.length === 0) this.#copy.waiters.reject(refusedError(refusal))
    await written
    if (state === this.#copy.state) this.begin(state)
    return written
  }
}
