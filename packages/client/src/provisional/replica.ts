/** Connects a replica with the sources of provisional changes, and decides when such changes are given up. */
import type { ChangeRecord, Dot, FieldSpecs, VersionVector } from '@joinery/core'
import type { AccessState, AuthorName, FollowedEvents, RemoteDocument, RemoteOptions } from '@joinery/sync'
import type { DocumentSession } from '@joinery/sync/internal'
import type { ReplicaOptions } from '../document/context.ts'
import type { ReplicaParts } from '../document/replica-hooks.ts'
import type { ReplicaExtension } from '../local/extension.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import { type LocalChange, nameOf } from '../local/pending-changes.ts'
import type { ReplicaState } from '../local/replica-state.ts'
import { isSame } from '../local/stored-document.ts'
import { isOfNode } from '../local/unsent.ts'
import { actionFor, type RefusalAction } from '../refusals/refusal-policy.ts'
import { beginningsOf } from './changes.ts'
import type { CarrierOptions, Content } from './content.ts'
import { LateChanges } from './late-changes.ts'
import { Ledger } from './ledger.ts'
import { provisionalLimits } from './limits.ts'
import { forPeer } from './own-changes.ts'
import { WatchedRemote } from './remote.ts'
import type { Courier, DocumentSource, ProvisionalDocument, Source, Verdict } from './types.ts'

export interface Settings {
  readonly source: Source | undefined
  readonly courier?: ((document: ProvisionalDocument) => Courier) | undefined
  readonly waitMsMax?: number | undefined
}

const RETRIES: readonly RefusalAction[] = ['wait', 'resubscribe', 'another-connection']

export class ProvisionalReplica<S extends FieldSpecs> implements ReplicaExtension, ProvisionalDocument {
  readonly options: ReplicaOptions<FieldSpecs>
  readonly #copy: LocalCopy<S>
  readonly #content: Content<S> | undefined
  readonly #ledger: Ledger<S>
  readonly #late: LateChanges
  readonly #courier: Courier | undefined
  #sources: readonly DocumentSource[] = []
  /** Identifies the connection while the subscription has caught up. */
  #connection: object | undefined
  /** Set from a refusal until the server accepts changes again. Nothing is exchanged meanwhile. */
  #wasRefused = false
  #isScheduled = false

  constructor(options: CarrierOptions<S>, parts: ReplicaParts<S>, { source, courier, waitMsMax }: Settings) {
    const { copy, subscription } = parts
    this.options = options as unknown as ReplicaOptions<FieldSpecs>
    this.#copy = copy
    this.#content = options.content
    this.#ledger = new Ledger(options, parts)
    this.#courier = courier?.(this)
    this.#late = new LateChanges({
      ledger: this.#ledger,
      courier: this.#courier,
      host: options.context.host,
      waitMs: waitMsMax ?? provisionalLimits.waitMsMax,
      resubscribe: () => this.#connection && subscription.renew(copy.state),
    })
    const schedule = (): void => this.#schedule()
    copy.observer = {
      changed: schedule,
      replaced: (state, before) => this.#replaced(state, before),
    }
    this.#sources = [this.#courier ?? {}, source?.(this) ?? {}]
  }

  get own(): readonly LocalChange[] {
    return this.#ledger.pending.own
  }

  get incarnation(): string | undefined {
    const { synced, doc } = this.#copy.state
    return synced ? doc.incarnation : undefined
  }

  get access(): AccessState | undefined {
    return this.#copy.access
  }

  get hasProvisional(): boolean {
    return !this.#ledger.isEmpty
  }

  version(): VersionVector {
    return this.#copy.state.doc.version()
  }

  offer(change: ChangeRecord): Verdict {
    if (!this.#isExchanging || this.#ledger.withdrawn.size > 0) return 'blocked'
    const verdict = this.#ledger.add(change)
    if (verdict === 'applied') this.#schedule()
    return verdict
  }

  withdraw(from: readonly Dot[]): void {
    const { pending, withdrawn } = this.#ledger
    for (const change of pending.provisional) {
      if (from.some(({ actor, counter }) => actor === change.actor && counter <= change.last))
        withdrawn.add(nameOf(change))
    }
    this.#schedule()
  }

  ownSince(version: VersionVector): readonly ChangeRecord[] {
    if (!this.#isExchanging) return []
    return forPeer({ doc: this.#copy.state.doc, pending: this.#ledger.pending.own }, this.#node, version, this.#content)
  }

  name(authors: readonly AuthorName[]): void {
    this.#copy.authors.add(authors)
  }

  resume(parts: readonly Uint8Array[]): void {
    if (this.hasProvisional) this.#courier?.onResumed()
    this.#ledger.resume(parts)
  }

  follow(options: RemoteOptions, events: FollowedEvents): RemoteDocument {
    const ledger = this.#ledger
    const watched = this.#watch(events, () => this.#copy.state.remote === remote)
    const sending = { ...options, pending: () => ledger.sendable }
    const remote: RemoteDocument = new WatchedRemote(sending, watched, {
      admits: (update) => ledger.admits(update),
      onSynced: (session, handle) => this.#synced(session, handle),
      onSuspended: () => this.#suspended(),
      onWritten: () => this.#schedule(),
      onFrame: (frame) => {
        for (const source of this.#sources) source.onFrame?.(frame)
      },
    })
    this.#schedule()
    return remote
  }

  receive(update: Uint8Array): boolean {
    this.#schedule()
    return this.#ledger.receive(update)
  }

  replaceUnwritten(changes: readonly LocalChange[], parts: readonly Uint8Array[]): LocalChange[] | undefined {
    return this.#ledger.replaceUnwritten(changes, parts)
  }

  present(state: Uint8Array): void {
    for (const source of this.#sources) source.onPresent?.(state)
  }

  close(): void {
    this.#ledger.isClosed = true
    this.#late.clear()
    for (const source of this.#sources) source.close?.()
    this.#sources = []
  }

  get #node(): string {
    return this.options.context.nodeId
  }

  get #isRefused(): boolean {
    const { state } = this.#copy
    const code = state.remote?.refusal?.code
    return state.refusal !== undefined || (code !== undefined && !RETRIES.includes(actionFor(state, code, 0)))
  }

  /** Whether the state is loaded and written, so that it may be changed or replaced. */
  get #isSteady(): boolean {
    return !this.#ledger.isClosed && this.#copy.logged === this.#copy.state && this.#copy.state.remote !== undefined
  }

  get #isExchanging(): boolean {
    return this.#isSteady && this.#copy.state.synced && !this.#wasRefused && !this.#isRefused
  }

  #watch(events: FollowedEvents, isCurrent: () => boolean): FollowedEvents {
    return {
      ...events,
      onStatus: () => {
        // Scheduled first, so that the replica handles a refusal only after provisional changes are gone.
        this.#schedule()
        events.onStatus?.()
      },
      onPeers: (peers) => {
        const merged = this.#sources.reduce((all, source) => source.mergePeers?.(all) ?? all, peers)
        if (merged.length > 0) events.onPeers?.(merged)
      },
      onAccess: (access) => {
        this.#schedule()
        events.onAccess?.(access)
      },
      onStored: (changes) => {
        this.#wasRefused = false
        events.onStored?.(changes)
      },
      onUpdate: (payload, position) => {
        if (!isCurrent()) return
        events.onUpdate?.(payload, position)
        this.#ledger.onUpdate()
      },
    }
  }

  #synced(session: DocumentSession, handle: number): void {
    this.#connection = session.welcome
    if (this.own.length === 0) this.#wasRefused = false
    for (const source of this.#sources) source.onSynced?.(session, handle)
    this.#schedule()
  }

  #suspended(): void {
    this.#connection = undefined
    for (const source of this.#sources) source.onSuspended?.()
  }

  #replaced({ doc, pending }: ReplicaState<S>, before: ReplicaState<S>): void {
    const kept = new Map(pending.map((change) => [nameOf(change), change.bytes]))
    const isGone = (change: LocalChange): boolean =>
      doc.known(change.actor) < change.last || !isSame(kept.get(nameOf(change)) ?? change.bytes, change.bytes)
    const gone = before.pending.filter((change) => isOfNode(change.actor, this.#node) && isGone(change))
    this.#tellWithdrawn(gone)
    this.#schedule()
  }

  #tellWithdrawn(changes: readonly LocalChange[]): void {
    if (changes.length === 0) return
    for (const source of this.#sources) source.onWithdrawn?.(beginningsOf(changes))
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    void Promise.resolve().then(() => {
      this.#isScheduled = false
      if (this.#isSteady) this.#review()
      for (const source of this.#sources) source.onProgress?.()
    })
  }

  #review(): void {
    const ledger = this.#ledger
    if (this.#isRefused && !this.#wasRefused) {
      this.#wasRefused = true
      this.#tellWithdrawn(this.own)
    }
    const lost = this.#isRefused ? ledger.pending.provisional : [...this.#takeWithdrawn(), ...this.#overdue()]
    if (lost.length > 0) ledger.remove({ lost })
    ledger.trim()
  }

  #takeWithdrawn(): readonly LocalChange[] {
    const { pending, withdrawn, overtaken } = this.#ledger
    if (this.#courier === undefined) {
      for (const name of overtaken) withdrawn.add(name)
      overtaken.clear()
    }
    if (withdrawn.size === 0) return []
    const lost = pending.provisional.filter((change) => withdrawn.has(nameOf(change)))
    withdrawn.clear()
    return lost
  }

  #overdue(): readonly LocalChange[] {
    const { awaited } = this.#ledger
    if (awaited === undefined) this.#late.clear()
    return awaited && this.#connection && this.#late.check(awaited, this.#connection) ? [awaited] : []
  }
}
