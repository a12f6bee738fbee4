/** The part of a tab that is not the document leader: it has the document from that one, and hands over what is changed here. */
import { type ActorId, CoreError, type FieldSpecs, openChange } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import { SessionRefusal } from '@joinery/sync'
import type { ReplicaOptions } from '../context.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import { refusedError } from '../recovery/refused-error.ts'
import type { ActorLock } from './actor-lock.ts'
import type { Bus } from './bus.ts'
import { LeaderWriter } from './leader-writer.ts'
import { replaceState } from './replace-state.ts'
import { topicOf } from './tab-locks.ts'
import type { FromLeader, LeaderStatus, StateMessage, ToLeader } from './tab-messages.ts'

export class TabFollower<S extends FieldSpecs> {
  readonly writer: LeaderWriter<S>
  readonly #bus: Bus
  readonly #options: ReplicaOptions<S>
  readonly #copy: LocalCopy<S>
  readonly #lock: ActorLock
  readonly #onReady: () => void
  /** The tab that is the document leader; undefined while there is none, and where it is this one. */
  #leader: string | undefined
  /** The state of the document as the document leader names it; undefined while it has not said what there is. */
  #stateName: string | undefined
  /** What the document leader answered last when it was asked to discard. */
  #discarded: Extract<FromLeader, { is: 'discarded' }> | undefined
  #isClosed = false
  /** Whether the document leader said what there is. */
  isReady = false
  status: LeaderStatus | undefined

  constructor(bus: Bus, options: ReplicaOptions<S>, copy: LocalCopy<S>, lock: ActorLock, onReady: () => void) {
    this.#bus = bus
    this.#options = options
    this.#copy = copy
    this.#lock = lock
    this.#onReady = onReady
    this.writer = new LeaderWriter(copy, (changes) => {
      // Otherwise they go when the document leader has said what there is.
      if (this.#stateName !== undefined) this.post({ is: 'changes', life: this.#stateName, changes })
    })
  }

  /** Known once the storage is open, which says who used it first. */
  get topic(): string {
    return topicOf(this.#options.context.scope, this.#options.id)
  }

  get hasLeader(): boolean {
    return this.#leader !== undefined
  }

  /** Another tab is the document leader now. */
  follow(leader: string): void {
    this.#leader = leader
    this.#stateName = undefined
    this.post({ is: 'hello' })
  }

  /** This tab is the document leader from now on. */
  end(): void {
    this.#leader = undefined
    this.writer.wake()
  }

  close(): void {
    this.#isClosed = true
    this.writer.wake()
  }

  /** Has the document leader decide about refused edits. */
  async settle(decision: ToLeader): Promise<void> {
    if ('edit' in decision && !this.status?.settles)
      refuse('CLIENT_REFUSED', 'reload the other tabs of this application first')
    const [leader, before] = [this.#leader, this.#discarded]
    this.post(decision)
    const hasEnded = (): boolean => this.#leader !== leader
    // What was made behind the dropped edit may be refused by then: the list need not become empty.
    const isDone = (): boolean =>
      this.#discarded !== before || (this.status?.answers !== true && !this.status?.refused.length)
    await this.writer.until(() => isDone() || hasEnded() || this.#isClosed)
    const failure = isDone() ? this.#discarded?.failure : hasEnded() && 'the tab that was to do so has ended'
    if (failure) refuse('CLIENT_REFUSED', `see what is still refused: ${failure}`)
  }

  post(said: ToLeader): void {
    if (this.#leader !== undefined) this.#bus.post(this.topic, said, this.#leader)
  }

  take(said: FromLeader, from: string): void {
    if (from !== this.#leader) return
    switch (said.is) {
      case 'actors':
        void this.#follow(said.actors)
        break
      case 'taken':
        void this.#lock.use(this.#copy.drawActor().id).then(() => this.#follow([]))
        break
      case 'state':
        this.#enter(said)
        break
      case 'changes':
        if (said.life === this.#stateName) this.#apply(said.bytes)
        break
      case 'durable':
        this.writer.settle(said.names)
        break
      case 'stored':
        this.#copy.stored(new Set(said.names))
        break
      case 'discarded':
        this.#discarded = said
        this.writer.wake()
        break
      case 'authors':
        this.#copy.authors.add(said.authors)
        break
      case 'peers':
        this.#options.onPeers(said.peers)
        break
      case 'event':
        this.#options.onEvent?.(said.frame)
        break
      case 'status':
        this.#look(said)
        break
    }
  }

  #look(status: LeaderStatus): void {
    this.status = status
    this.#takeRefusal(status.refusal)
    if (status.access !== undefined) this.#copy.permit(status.access)
    this.writer.wake()
    this.#options.onStatus()
  }

  /** Tells callers that wait for the server once that it refuses the document. */
  #takeRefusal(refusal: LeaderStatus['refusal']): void {
    const { state, waiters } = this.#copy
    if (refusal === undefined) state.refusal = undefined
    else if (state.refusal?.code !== refusal.code || state.refusal.message !== refusal.message) {
      state.refusal = new SessionRefusal(refusal.code, refusal.message)
      waiters.reject(refusedError(state.refusal))
    }
  }

  /** Changes that tabs made and could not hand over before they ended. */
  async leftBehind(): Promise<readonly Uint8Array[]> {
    const { id, context } = this.#options
    return (await context.writeAhead?.leftBehind(context.scope, id)) ?? []
  }

  async #follow(actors: readonly ActorId[]): Promise<void> {
    const leader = this.#leader
    // The next dot of an actor is unknown while its last changes were not taken.
    const left = await this.leftBehind()
    const unfinished = new Set(left.map((bytes) => openChange(bytes).header.actor))
    const free = actors.filter((each) => !unfinished.has(each))
    const actor = await this.#lock.take(free, this.#copy.state.actor.id)
    if (leader !== this.#leader) return
    if (left.length > 0) this.post({ is: 'left', changes: left })
    const { doc } = this.#copy.state
    const known = this.isReady ? [...doc.version().entries()] : []
    this.post({ is: 'follow', actor, incarnation: this.isReady ? doc.incarnation : '', known })
  }

  /** The document leader says what there is. */
  #enter(state: StateMessage): void {
    const told = this.isReady ? this.#copy.state.actor.id : this.#lock.actor
    if (state.anew)
      replaceState({ copy: this.#copy, lock: this.#lock, writer: this.writer, isReady: this.isReady }, state)
    else if (!state.base.every((bytes) => this.#apply(bytes))) return
    this.#stateName = state.life
    const { actor, doc } = this.#copy.state
    // The document leader accepts changes only under the actor that this tab has named.
    if (actor.id !== told) {
      this.post({ is: 'follow', actor: actor.id, incarnation: doc.incarnation, known: [...doc.version().entries()] })
    }
    // Whatever was on its way to the document leader before is not, or is known there.
    const changes = this.#copy.state.pending.map(({ bytes }) => bytes)
    if (changes.length > 0) this.post({ is: 'changes', life: state.life, changes })
    if (this.writer.parkedCount > 0) this.post({ is: 'aside', edits: this.writer.parked })
    if (!this.isReady) {
      this.isReady = true
      this.#onReady()
    }
    this.#options.onStatus()
  }

  /** Where what is here and what the document leader has are not of one past, or something is lacking, all of it is asked for. */
  #apply(bytes: Uint8Array): boolean {
    try {
      if (this.#copy.state.doc.apply(bytes).waiting === 0) return true
    } catch (error) {
      if (!(error instanceof CoreError)) throw error
    }
    this.#stateName = undefined
    this.post({ is: 'follow', actor: this.#copy.state.actor.id, incarnation: '', known: [] })
    return false
  }
}
