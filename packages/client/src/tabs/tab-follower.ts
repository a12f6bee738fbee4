/** The follower side of a shared document: receives the state from the leader tab and forwards local changes. */
import { type ActorId, CoreError, type FieldSpecs, openChange } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import { SessionRefusal } from '@joinery/sync'
import type { ReplicaOptions } from '../client/context.ts'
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
  /** The id of the leader tab. Undefined if there is no leader or this tab is the leader. */
  #leader: string | undefined
  /** The id that the leader gave the current document state. Undefined until the leader has sent the state. */
  #stateName: string | undefined
  /** The leader's latest response to a discard or retry request. */
  #discarded: Extract<FromLeader, { is: 'discarded' }> | undefined
  #isClosed = false
  /** Whether a state has been received from the document leader. */
  isReady = false
  status: LeaderStatus | undefined

  constructor(bus: Bus, options: ReplicaOptions<S>, copy: LocalCopy<S>, lock: ActorLock, onReady: () => void) {
    this.#bus = bus
    this.#options = options
    this.#copy = copy
    this.#lock = lock
    this.#onReady = onReady
    this.writer = new LeaderWriter(copy, (changes) => {
      // If the leader's state has not arrived yet, the changes are sent when it does.
      if (this.#stateName !== undefined) this.post({ is: 'changes', life: this.#stateName, changes })
    })
  }

  /** The document's bus topic. Valid only once the storage is open: the scope depends on the device's first user. */
  get topic(): string {
    return topicOf(this.#options.context.scope, this.#options.id)
  }

  get hasLeader(): boolean {
    return this.#leader !== undefined
  }

  /** Starts following a new document leader. */
  follow(leader: string): void {
    this.#leader = leader
    this.#stateName = undefined
    this.post({ is: 'hello' })
  }

  /** Stops following, because this tab has become the document leader. */
  end(): void {
    this.#leader = undefined
    this.writer.wake()
  }

  close(): void {
    this.#isClosed = true
    this.writer.wake()
  }

  /** Asks the document leader to discard or retry refused edits, and waits for the result. */
  async settle(decision: ToLeader): Promise<void> {
    if ('edit' in decision && !this.status?.settles)
      refuse('CLIENT_REFUSED', 'the leader tab is outdated: reload the other tabs')
    const [leader, before] = [this.#leader, this.#discarded]
    this.post(decision)
    const hasEnded = (): boolean => this.#leader !== leader
    // Wait for the leader's response if it sends one. `refused` may never empty, as later edits can be refused too.
    const isDone = (): boolean =>
      this.#discarded !== before || (this.status?.answers !== true && !this.status?.refused.length)
    await this.writer.until(() => isDone() || hasEnded() || this.#isClosed)
    const failure = isDone() ? this.#discarded?.failure : hasEnded() && 'the leader tab was closed'
    if (failure) refuse('CLIENT_REFUSED', `${failure}: check doc.refused`)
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
        this.#copy.onStored(new Set(said.names))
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

  /** Records the server's refusal of the document. Rejects waiting callers once per distinct refusal. */
  #takeRefusal(refusal: LeaderStatus['refusal']): void {
    const { state, waiters } = this.#copy
    if (refusal === undefined) state.refusal = undefined
    else if (state.refusal?.code !== refusal.code || state.refusal.message !== refusal.message) {
      state.refusal = new SessionRefusal(refusal.code, refusal.message)
      waiters.reject(refusedError(state.refusal))
    }
  }

  /** Returns the changes that closed tabs left in the write-ahead log. */
  async leftBehind(): Promise<readonly Uint8Array[]> {
    const { id, context } = this.#options
    return (await context.writeAhead?.leftBehind(context.scope, id)) ?? []
  }

  async #follow(actors: readonly ActorId[]): Promise<void> {
    const leader = this.#leader
    // Do not reuse an actor with unrecovered changes: its next dot is unknown.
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

  /** Applies a state message from the document leader. */
  #enter(said: StateMessage): void {
    const told = this.isReady ? this.#copy.state.actor.id : this.#lock.actor
    const parts = { copy: this.#copy, lock: this.#lock, follower: this, options: this.#options }
    const { provisional } = this.#options.context
    const state = provisional ? (provisional.receiveState(parts, said) as StateMessage | undefined) : said
    if (!state) return
    if (state.anew) replaceState(parts, state)
    else if (!state.base.every((bytes) => this.#apply(bytes))) return
    this.#stateName = state.life
    const { actor, doc } = this.#copy.state
    // The document leader accepts changes only from the actor that this tab has announced.
    if (actor.id !== told) {
      this.post({ is: 'follow', actor: actor.id, incarnation: doc.incarnation, known: [...doc.version().entries()] })
    }
    // Resend all pending changes. Earlier messages may have been lost, and the leader ignores duplicates.
    const changes = this.#copy.state.pending.map(({ bytes }) => bytes)
    if (changes.length > 0) this.post({ is: 'changes', life: state.life, changes })
    if (this.writer.parkedCount > 0) this.post({ is: 'aside', edits: this.writer.parked })
    if (!this.isReady) {
      this.isReady = true
      this.#onReady()
    }
    this.#options.onStatus()
  }

  /** Applies changes from the leader. Requests the full state if histories diverge or dependencies are missing. */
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
