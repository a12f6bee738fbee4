/**
 * A document that is open in several tabs. The document leader stores it and subscribes to it on the server. The other
 * tabs receive it from the leader, apply edits immediately under their own actors, and forward them. When the leader
 * closes, another tab takes over.
 */

import type { ActorId, ChangeNote, FieldSpecs, SchemaDoc, Seed } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import type { AccessState, SessionRefusal } from '@joinery/sync'
import type { ReplicaOptions } from '../client/context.ts'
import type { DocReplica, OpenStorage, ServerContact } from '../client/storage-provider.ts'
import { Replica } from '../document/replica.ts'
import { LocalCopy } from '../local/local-copy.ts'
import { countEdits, countForPeople } from '../local/pending-changes.ts'
import type { ParkedEdit } from '../local/records.ts'
import type { ReplicaState } from '../local/replica-state.ts'
import { usableStorage } from '../local/storage-error.ts'
import { closedError } from '../recovery/refused-error.ts'
import { ActorLock } from './actor-lock.ts'
import type { Bus } from './bus.ts'
import { LeaderElection } from './leader-election.ts'
import { TabFollower } from './tab-follower.ts'
import { TabLeader } from './tab-leader.ts'
import type { FromLeader } from './tab-messages.ts'

export interface TabReplicaOptions<S extends FieldSpecs> extends ReplicaOptions<S> {
  /** The copy that the page already shows (see `lazy/`). The tab continues like a follower that lost its leader. */
  readonly early?: { readonly lock: ActorLock; adopt(options: ReplicaOptions<S>): LocalCopy<S> } | undefined
}

export class TabReplica<S extends FieldSpecs> implements DocReplica<S> {
  readonly loaded: Promise<void>
  readonly #options: TabReplicaOptions<S>
  readonly #bus: Bus
  readonly #copy: LocalCopy<S>
  #election: LeaderElection | undefined
  #unlisten: (() => void) | undefined
  /** Set only if this tab is the document leader. */
  #replica: Replica<S> | undefined
  #tabLeader: TabLeader<S> | undefined
  readonly #follower: TabFollower<S>
  #closed = false
  readonly #lock: ActorLock
  readonly touch = (): void => this.#replica?.touch()
  #tellLoaded!: (outcome?: Promise<void>) => void

  constructor(bus: Bus, options: TabReplicaOptions<S>) {
    this.#bus = bus
    const { onStatus, onPeers, early } = options
    this.#options = {
      ...options,
      onStatus: () => {
        this.#tabLeader?.touch()
        onStatus()
      },
      onPeers: (peers) => {
        this.#tabLeader?.peers(peers)
        onPeers(peers)
      },
      onEvent: (frame) => {
        this.#tabLeader?.event(frame)
        options.onEvent?.(frame)
      },
    }
    this.#copy = early?.adopt(this.#options) ?? new LocalCopy(this.#options)
    this.#lock = early?.lock ?? new ActorLock(bus)
    this.#follower = new TabFollower(bus, this.#options, this.#copy, this.#lock, () => this.#tellLoaded())
    this.#copy.delegate = this.#follower.writer
    this.loaded = new Promise<void>((resolve) => {
      this.#tellLoaded = (outcome) => resolve(outcome)
    })
    if (early) {
      this.#follower.isReady = true
      this.#tellLoaded()
    }
    void this.#begin()
  }

  async #begin(): Promise<void> {
    const { after, context } = this.#options
    // Wait until the previous handle has flushed its changes.
    await after
    const storage = await usableStorage(context)
    if (this.#closed) return
    // Without storage, each tab works independently.
    if (storage === undefined) {
      this.#copy.delegate = undefined
      return this.#lead()
    }
    this.#unlisten = this.#bus.on<FromLeader>(this.#topic, (said, from) => this.#follower.take(said, from))
    this.#election = new LeaderElection({
      bus: this.#bus,
      topic: this.#topic,
      onLead: () => this.#lead(),
      onLeader: (leader) => {
        if (this.#replica === undefined && !this.#isDone) this.#follower.follow(leader)
      },
    })
  }

  get #topic(): string {
    return this.#follower.topic
  }

  /** Whether the replica is closed and has no changes left to send to the leader. */
  get #isDone(): boolean {
    return this.#closed && this.#follower.writer.isEmpty
  }

  get isReady(): boolean {
    return this.#follower.isReady || this.#replica?.isReady === true
  }

  /** @internal */
  get state(): ReplicaState<S> {
    return this.#copy.state
  }

  get doc(): SchemaDoc<S> {
    return this.state.doc
  }

  get pending(): number {
    return Math.max(countEdits(this.#copy.own), this.#replica === undefined ? (this.#follower.status?.pending ?? 0) : 0)
  }

  get unsaved(): number {
    const own = countForPeople(this.#copy.own)
    const { status } = this.#follower
    return this.#replica === undefined ? Math.max(own, status?.unsaved ?? status?.pending ?? 0) : own
  }

  get undurable(): number {
    return this.#copy.undurable
  }

  get storedAtMs(): number | undefined {
    return this.#replica?.storedAtMs ?? this.#follower.status?.storedAtMs ?? this.#copy.storedAtMs
  }

  get refusal(): SessionRefusal | undefined {
    return this.state.refusal
  }

  get held(): string | undefined {
    return this.#replica === undefined ? this.#follower.status?.held : this.#replica.held
  }

  get refused(): readonly ParkedEdit[] {
    return this.#replica?.refused ?? this.#follower.status?.refused ?? []
  }

  get refusedCount(): number {
    return this.#replica?.refusedCount ?? this.refused.length
  }

  get access(): AccessState | undefined {
    return this.#copy.access
  }

  get contact(): ServerContact {
    return this.#replica?.contact ?? this.#follower.status?.contact ?? (this.isLive ? 'seen' : 'none')
  }

  get isLive(): boolean {
    if (this.#options.context.turn.isOver) return false
    return this.#replica?.isLive ?? this.#follower.status?.live ?? false
  }

  sow(seed: Seed): void {
    this.#copy.showSeed(seed)
  }

  broadcast(id: string, payload: Uint8Array): void {
    if (this.#replica !== undefined) this.#replica.broadcast(id, payload)
    else this.#follower.post({ is: 'broadcast', id, payload })
  }

  present(state: Uint8Array): void {
    if (this.#tabLeader !== undefined) this.#tabLeader.present(this.#bus.id, state)
    else this.#follower.post({ is: 'present', state })
  }

  change(mutate: (root: SchemaDoc<S>['root']) => void, note?: ChangeNote): boolean {
    this.requireWritable()
    return this.doc.change(mutate, note) !== undefined
  }

  requireWritable(): void {
    if (this.#replica?.isReady === true) this.#replica.requireWritable()
    if (this.#closed) refuse('CLIENT_CLOSED', 'the document was closed')
    if (!this.isReady) refuse('CLIENT_NOT_READY', 'the document is not loaded yet')
    this.#copy.requireRoom(this.pending)
  }

  async saved(): Promise<void> {
    if (this.#replica !== undefined) return this.#replica.saved()
    if (this.#closed) refuse('CLIENT_CLOSED', 'the document was closed')
    await this.#copy.saved()
    // With no active refusal, every refused edit that the leader lists has already been removed from the document.
    if (this.refusal === undefined) this.#copy.waiters.report(this.refused[0])
  }

  async durable(): Promise<void> {
    await this.loaded
    await this.#handedOver()
    await this.#replica?.durable()
  }

  /** Resolves when the document leader has written everything, or this tab is the document leader. */
  #handedOver(): Promise<void> {
    return this.#follower.writer.until(() => this.#follower.writer.isEmpty || this.#replica !== undefined)
  }

  async retry(id?: string): Promise<void> {
    if (this.#replica !== undefined) return this.#replica.retry(id)
    if (id !== undefined) return this.#follower.settle({ is: 'retry-one', edit: id })
    this.state.refusal = undefined
    this.#follower.post({ is: 'retry' })
    return this.saved()
  }

  askForRole(): void {
    if (this.#replica !== undefined) this.#replica.askForRole()
    else if (this.access?.role === 'none') this.#follower.post({ is: 'ask-role' })
  }

  async discard(id?: string): Promise<void> {
    if (this.#replica !== undefined) return this.#replica.discard(id)
    return this.#follower.settle(id === undefined ? { is: 'discard' } : { is: 'discard-one', edit: id })
  }

  async move(storage: OpenStorage): Promise<void> {
    const replica = this.#replica
    if (replica === undefined || this.#closed) return
    if (this.#election !== undefined) return replica.move(storage)
    // Shared storage has just become available. The first tab elected becomes leader; the others stay independent.
    await new Promise<void>((resolve) => {
      this.#election = new LeaderElection({ bus: this.#bus, topic: this.#topic, onLead: resolve, onLeader: () => {} })
    })
    await replica.move(storage)
    this.#share(replica)
  }

  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    this.#follower.close()
    await this.#options.after
    if (this.#replica === undefined && this.#follower.hasLeader) await this.#handedOver()
    if (this.#replica === undefined) {
      this.#copy.waiters.reject(closedError())
      this.state.unsubscribe()
      this.#follower.post({ is: 'leave' })
    }
    this.#tabLeader?.stopTaking()
    // Close the replica first, so that other tabs still receive its final writes, such as a replaced state.
    await this.#replica?.close()
    this.#tabLeader?.close()
    this.#unlisten?.()
    this.#lock.release()
    this.#election?.leave()
    this.#tellLoaded()
  }

  changeUser(): void {
    this.#replica?.changeUser()
  }

  unkept(): readonly ParkedEdit[] {
    return this.#replica?.unkept() ?? []
  }

  async park(edits: readonly ParkedEdit[]): Promise<void> {
    if (this.#replica !== undefined) await this.#replica.park(edits)
    else if (edits.length > 0) this.#follower.post({ is: 'aside', edits })
  }

  abandon(): void {
    this.#replica?.abandon()
    this.#follower.writer.giveUp()
  }

  /** Makes this tab the document leader. */
  #lead(): void {
    if (this.#isDone) return
    const isAlone = this.#election && this.#bus.isFree(`early/${this.#topic}`)
    const claim = async (actor: ActorId): Promise<boolean> => {
      // Do not reuse the actor while another tab is loading, as that tab could leave edits behind after recovery.
      const actors = (await isAlone) ? [actor] : []
      return (await this.#lock.take(actors, this.state.actor.id)) === actor
    }
    const replica = new Replica<S>(this.#options, {
      copy: this.#copy,
      isTakingOver: this.#follower.isReady,
      isLate: !!this.#options.early,
      claim,
    })
    this.#replica = replica
    this.#follower.end()
    replica.loaded.then(
      () => {
        const { parked } = this.#follower.writer
        void replica.park(parked).then(() => this.#follower.writer.settle(parked.map(({ id }) => id)))
        this.#share(replica)
      },
      () => {
        // Loading failed, so tell the other tabs that there is no state to share. `doc.ready` reports the error.
        this.#election?.announce(undefined)
      },
    )
    this.#tellLoaded(replica.loaded)
  }

  /** Starts serving the document to the other tabs. */
  #share(replica: Replica<S>): void {
    if (this.#closed) return
    // A tab that started without storage already has a `TabLeader`, which must be replaced.
    this.#tabLeader?.stopTaking()
    this.#tabLeader?.close()
    this.#tabLeader = new TabLeader<S>({
      bus: this.#bus,
      host: this.#options.context.host,
      topic: this.#topic,
      copy: this.#copy,
      replica,
      leftBehind: () => this.#follower.leftBehind(),
      present: (state) => replica.present(state),
    })
    this.#election?.announce(undefined)
  }
}
