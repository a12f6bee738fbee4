/** Subscribes a document at the server: chooses the connection, and the state that it goes on from. */
import type { FieldSpecs, SchemaDoc } from '@joinery/core'
import { type AccessState, RemoteDocument, type SessionRefusal } from '@joinery/sync'
import type { ReplicaOptions, Session } from './context.ts'
import type { LocalCopy } from './local/local-copy.ts'
import { beginsWithSeed, nameOf } from './local/pending-changes.ts'
import type { RebuiltState, ReplicaState } from './local/replica-state.ts'
import { ownOnTop } from './recovery/own-on-top.ts'
import { refusedError } from './recovery/refused-error.ts'
import { ServerRecovery } from './recovery/server-recovery.ts'

export interface SubscriptionEvents {
  /** The state of the subscription changed, or the server refused something. */
  readonly onStatus: () => void
  readonly onStored: () => void
  /** The server does not take changes now. */
  readonly onHeld: (refusal: SessionRefusal) => void
  /** The server said what this device may do. */
  readonly onAccess: (access: AccessState) => void
}

export class Subscription<S extends FieldSpecs> {
  readonly #options: ReplicaOptions<S>
  readonly #copy: LocalCopy<S>
  readonly #events: SubscriptionEvents
  readonly #recovery: ServerRecovery<S>
  #session: Session
  /** The connection to use from the next time on. */
  #next: Session
  #hasEnded = false
  /** The store that last had this incarnation. */
  #storeId: string | undefined

  constructor(options: ReplicaOptions<S>, copy: LocalCopy<S>, events: SubscriptionEvents) {
    this.#options = options
    this.#copy = copy
    this.#events = events
    this.#session = options.context.session
    this.#next = this.#session
    this.#recovery = new ServerRecovery(copy, this.#session)
  }

  /** The id of the server's store; empty without a connection. */
  get storeId(): string {
    return this.#session.storeId
  }

  /** Whether the server's store is the one that last had the incarnation here. */
  get isSameStore(): boolean {
    const { log, state } = this.#copy
    return (this.#storeId ?? log?.record.storeId ?? state.position?.storeId) === this.storeId
  }

  /** Whether the other incarnation that the server has is known to follow a deletion of the one here. */
  get isSuperseded(): boolean {
    return this.isSameStore && !this.#copy.state.remote?.isLost
  }

  #foundIn(storeId: string): void {
    this.#storeId = storeId
    const { log } = this.#copy
    if (log?.record.storeId !== storeId) log?.mark({ storeId })
  }

  /** Sends again what the server refused. */
  retry(): void {
    const { remote } = this.#copy.state
    if (remote !== undefined && !this.#hasEnded) this.#session.retry(remote)
  }

  end(): void {
    this.#hasEnded = true
    this.leave(this.#copy.state)
  }

  leave({ remote }: ReplicaState<S>): void {
    if (remote !== undefined) this.#session.unfollow(remote)
    this.#session = this.#next
  }

  /** Uses the next connection from the next time on; answers false after the last, where it is the first again. */
  changeConnection(): boolean {
    const { session, sessionAfter } = this.#options.context
    const next = sessionAfter(this.#session)
    this.#next = next ?? session
    return next !== undefined
  }

  /** Subscribes again. */
  renew(state: ReplicaState<S>): void {
    const { remote } = state
    this.leave(state)
    // A server that was restored may have gone on since: it is at this position again, with another history.
    state.position = remote?.refusal?.code === 'missing_dependencies' ? undefined : remote?.position
    this.begin(state)
  }

  begin(state: ReplicaState<S>): void {
    const { id, type, context, onPeers, onEvent } = this.#options
    // The session is another person's now.
    if (context.turn.isOver) return
    const { actor, doc, position } = state
    // What begins with a seed may have begun elsewhere, too: the server says first what there is.
    const isBlank = !state.synced && (state.pending.length === 0 || beginsWithSeed(state.pending))
    state.remote = new RemoteDocument(
      {
        id,
        type,
        actor,
        make: (parts) => this.#make(state, parts),
        pending: () => this.#copy.state.pending,
        stored: this.#recovery,
        ...(!isBlank && { doc }),
        ...(position && { position }),
      },
      {
        onPeers,
        onEvent,
        onAuthors: (authors) => this.#copy.named(authors),
        onAccess: (access) => {
          // A refusal of the snapshot does not hold for a later ownership.
          if (access.role !== 'owner') this.#recovery.refusedBy = undefined
          this.#events.onAccess(access)
        },
        onStatus: this.#events.onStatus,
        onKnown: (last) => this.#copy.known(last),
        onStored: (changes) => {
          this.#foundIn(this.#session.storeId)
          this.#events.onStored()
          this.#copy.stored(new Set(changes.map(nameOf)))
          context.edits?.stored(
            id,
            changes.map(({ bytes }) => bytes),
          )
        },
        onHeld: this.#events.onHeld,
        onUpdate: (payload, to) => {
          this.#foundIn(to.storeId)
          this.#copy.received(payload, to)
          context.edits?.received(id, payload)
        },
        onServerTime: (micros) => context.clock.observe(micros),
        onUnwelcome: () => this.#recovery.refused(),
      },
    )
    this.#session.add(state.remote)
  }

  /** Makes a document that was empty here when it was subscribed to, once the server said what it has. */
  #make({ doc: blank, actor, remote }: ReplicaState<S>, base: readonly Uint8Array[]): SchemaDoc<S> {
    if (base.length === 0) return blank
    const there = this.#copy.load(base, actor)
    // What was changed here meanwhile goes on top, as if it had been made beside what is there.
    const own = ownOnTop(this.#copy, there, base)
    if (own.length === 0) {
      this.#copy.enter(Object.assign(this.#copy.begin(there, actor, []), { remote, synced: true }))
      return there
    }
    const doc = this.#copy.load([...base, ...own.map(({ bytes }) => bytes)], actor)
    void this.#copy.replace({ doc, actor, base, pending: own, position: undefined }, remote)
    return doc
  }

  /** Replaces the state, and subscribes again once the storage has the new one. */
  async replace(rebuilt: RebuiltState<S>): Promise<void> {
    const before = this.#copy.state
    this.leave(before)
    const written = this.#copy.replace(rebuilt)
    const { state } = this.#copy
    if (rebuilt.pending.length === 0) this.#copy.waiters.reject(refusedError(before.refusal))
    await written
    if (state === this.#copy.state && !this.#hasEnded) this.begin(state)
  }
}
