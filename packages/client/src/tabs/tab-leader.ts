/**
 * The leader side of a shared document: broadcasts updates to the other tabs and treats their changes as local ones.
 * Only persisted changes are broadcast, so that a dot seen by other tabs cannot be lost when this tab closes.
 */

import {
  type ActorId,
  CoreError,
  encodeBundle,
  type FieldSpecs,
  isSeedActor,
  openChange,
  readBundle,
  VersionVector,
} from '@joinery/core'
import type { Host } from '@joinery/http-client/common'
import type { Peers } from '@joinery/sync'
import type { EventFrame } from '@joinery/sync/internal'
import type { Replica } from '../document/replica.ts'
import type { CopyObserver } from '../local/copy-observer.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import { editIdOf, type LocalChange, nameOf, unwritten } from '../local/pending-changes.ts'
import type { ParkedEdit } from '../local/records.ts'
import { baseOf } from '../local/replica-state.ts'
import type { Bus } from './bus.ts'
import type { FromLeader, LeaderStatus, StateMessage, ToLeader } from './tab-messages.ts'

export interface TabLeaderOptions<S extends FieldSpecs> {
  readonly bus: Bus
  readonly host: Host
  readonly topic: string
  readonly copy: LocalCopy<S>
  readonly replica: Replica<S>
  /** Returns the changes that closed tabs left in the write-ahead log. */
  readonly leftBehind: () => Promise<readonly Uint8Array[]>
  /** Sends a presence state to the server. */
  readonly present: (state: Uint8Array) => void
}

type Follow = Extract<ToLeader, { is: 'follow' }>

/** The delay for batching status broadcasts to the other tabs. */
const STATUS_MS = 20

export class TabLeader<S extends FieldSpecs> {
  readonly #options: TabLeaderOptions<S>
  /** The other tabs, with the actor that each writes under. */
  readonly #followers = new Map<string, ActorId>()
  readonly #peers = new Map<string, Peers['peers'][number]>()
  /** Presence state by tab, most recent last. Peers see all tabs of a device as one client. */
  readonly #presence = new Map<string, Uint8Array>()
  /** Tabs whose changes depend on updates from the previous leader that this tab has not received. */
  readonly #ahead = new Set<string>()
  /** Tabs waiting for the document. It is sent once the current burst of edits is stored locally or on the server. */
  readonly #joining = new Map<string, Follow>()
  #states = 1
  /** Ids of the previous state's pending edits, which have been carried over or parked. */
  #gone: ReadonlySet<string> = new Set()
  /** Changes written since the last broadcast. */
  #written: LocalChange[] = []
  #scheduled = false
  #cancelStatus: (() => void) | undefined
  readonly #observer: CopyObserver<S>
  readonly #unlisten: () => void

  constructor(options: TabLeaderOptions<S>) {
    this.#options = options
    const { bus, topic, copy } = options
    this.#unlisten = bus.on<ToLeader>(topic, (said, from) => this.#take(said, from))
    bus.whenFree(`early/${topic}`, () => this.#takeLeftBehind())
    this.#observer = {
      isShared: () => this.#followers.size > 0,
      written: (changes) => {
        this.#written.push(...changes)
        this.#schedule()
      },
      received: (bytes) => {
        if (this.#followers.size === 0) return
        this.#tell()
        this.#post({ is: 'changes', life: this.#name, bytes: bytes.slice() })
      },
      stored: (names) => {
        this.#tell()
        this.#post({ is: 'stored', names: [...names] })
      },
      named: (authors) => this.#post({ is: 'authors', authors }),
      replaced: (state, before) => {
        this.#states += 1
        this.#written = []
        this.#joining.clear()
        this.#gone = new Set(before.pending.map(editIdOf))
        for (const [tab] of this.#followers) this.#state(tab, state.actor.id === before.actor.id)
      },
    }
    copy.observers.add(this.#observer)
  }

  get #name(): string {
    return `${this.#options.bus.id}/${this.#states}`
  }

  /** Schedules a status broadcast to the other tabs. */
  touch(): void {
    if (this.#followers.size === 0) return
    this.#cancelStatus ??= this.#options.host.setTimer(STATUS_MS, () => {
      this.#cancelStatus = undefined
      this.#admit()
      this.#post(this.#status())
      if (this.#awaitsServer) return
      // Each tab responds by resending its pending changes.
      for (const tab of this.#ahead) this.#sendRest(tab, [])
      this.#ahead.clear()
    })
  }

  get #awaitsServer(): boolean {
    const { isLive, refusal } = this.#options.replica
    return !isLive && refusal === undefined
  }

  peers(peers: Peers['peers']): void {
    for (const peer of peers) {
      if (peer.state.length === 0) this.#peers.delete(peer.session)
      else this.#peers.set(peer.session, { ...peer, state: peer.state.slice() })
    }
    this.#post({ is: 'peers', peers })
  }

  event(frame: EventFrame): void {
    this.#post({ is: 'event', frame })
  }

  /** Sets or renews a tab's presence. */
  present(tab: string, state: Uint8Array): void {
    const before = this.#presence.get(tab)
    const again = before?.length === state.length && state.every((byte, i) => byte === before[i])
    const shown = [...this.#presence.keys()].at(-1)
    if (!again) {
      this.#presence.delete(tab)
      if (state.length > 0) this.#presence.set(tab, state)
    }
    // Peers see only the most recently set presence, so ignore renewals from the other tabs.
    if (!again || shown === tab) this.#options.present([...this.#presence.values()].at(-1) ?? state.subarray(0, 0))
  }

  /** Stops accepting messages. Tabs resend unconfirmed changes to the next document leader. */
  stopTaking(): void {
    this.#unlisten()
  }

  close(): void {
    this.#tell()
    this.#cancelStatus?.()
    this.#options.copy.observers.delete(this.#observer)
  }

  #take(said: ToLeader, from: string): void {
    const { bus, topic, copy, replica } = this.#options
    switch (said.is) {
      case 'hello': {
        const { former = [], epoch } = copy.log?.record ?? {}
        const taken = new Set(this.#followers.values())
        const actors = former.filter((each) => each.epoch === epoch && !taken.has(each.actor)).map(({ actor }) => actor)
        bus.post(topic, { is: 'actors', actors } satisfies FromLeader, from)
        break
      }
      case 'follow':
        this.#follow(said, from)
        break
      case 'changes':
        if (said.life === this.#name) this.#changes(said.changes, from)
        break
      case 'aside':
        void this.#park(said.edits, from)
        break
      case 'left':
        copy.takeLeftBehind(said.changes)
        break
      case 'present':
        this.present(from, said.state)
        break
      case 'broadcast':
        replica.broadcast(said.id, said.payload)
        break
      case 'retry':
        replica.retry().catch(() => {
          // Ignore a repeated refusal: the status reports it to all tabs.
        })
        break
      case 'ask-role':
        replica.askForRole()
        break
      case 'discard':
        void this.#settle(replica.discard(), from)
        break
      case 'retry-one':
        void this.#settle(replica.retry(said.edit), from)
        break
      case 'discard-one':
        void this.#settle(replica.discard(said.edit), from)
        break
      case 'leave':
        this.#left(from)
        break
    }
  }

  async #settle(decided: Promise<void>, tab: string): Promise<void> {
    const { bus, topic } = this.#options
    const failure = await decided.then(() => undefined, String)
    this.#post(this.#status())
    bus.post(topic, { is: 'discarded', failure } satisfies FromLeader, tab)
  }

  async #park(edits: readonly ParkedEdit[], from: string): Promise<void> {
    const { bus, topic, replica } = this.#options
    await replica.park(edits.filter(({ id }) => !this.#gone.has(id)))
    bus.post(topic, { is: 'durable', names: edits.map(({ id }) => id) } satisfies FromLeader, from)
  }

  #follow(said: Follow, from: string): void {
    const { bus, topic, copy } = this.#options
    // Any other tab registered with this actor has closed, so clean up after it.
    for (const [tab, actor] of this.#followers) if (actor === said.actor && tab !== from) this.#left(tab)
    const isNew = this.#followers.get(from) !== said.actor
    // A tab that has not loaded the document yet can still switch actors.
    if (
      isNew &&
      said.incarnation === '' &&
      copy.state.pending.some((own) => own.actor === said.actor && own.state === 'made')
    ) {
      // Refuse this actor: the tab would not receive the actor's unwritten changes and would reuse their dots.
      bus.post(topic, { is: 'taken' } satisfies FromLeader, from)
      return
    }
    if (!this.#followers.has(from)) bus.whenGone(from, () => this.#left(from))
    this.#followers.set(from, said.actor)
    this.#joining.set(from, said)
    copy.behind?.endBurst()
    this.#admit()
  }

  /**
   * Sends the document to joining tabs, but not while an edit exists only in this tab: the next leader would mistake
   * that edit for a server update and never send it.
   */
  #admit(): void {
    const { behind, state } = this.#options.copy
    if (behind?.ahead.size && state.pending.some((change) => behind.ahead.has(change))) return
    for (const [tab, said] of this.#joining) this.#catchUp(said, tab)
    this.#joining.clear()
  }

  #left(tab: string): void {
    this.#followers.delete(tab)
    this.#joining.delete(tab)
    this.#takeLeftBehind()
    if (this.#presence.has(tab)) this.present(tab, new Uint8Array(0))
  }

  #takeLeftBehind(): void {
    void this.#options.leftBehind().then((changes) => this.#options.copy.takeLeftBehind(changes))
  }

  #changes(changes: readonly Uint8Array[], from: string): void {
    const { copy } = this.#options
    // Drop changes while a replacement state is being written. Tabs resend them once they receive that state.
    if (copy.isEntering) return
    const known: string[] = []
    const stored: string[] = []
    for (const bytes of changes) {
      const name = nameOfChange(bytes)
      const { actor, first, length } = openChange(bytes).header
      const isSeed = isSeedActor(actor)
      if (isSeed) copy.queueSeed()
      const writer = this.#followers.get(from)
      const isKnown = copy.state.doc.known(actor) >= first + length - 1
      // Accept changes by a tab's previous actor if they are already applied: the tab only needs a confirmation.
      if (writer === undefined || (writer !== actor && !isKnown && !isSeed)) continue
      if (!isKnown) {
        if (this.#takes(bytes, from)) continue
        break
      }
      const waiting = copy.state.pending.find((own) => nameOf(own) === name)
      if (waiting === undefined) stored.push(name)
      if (waiting?.state !== 'made') known.push(name)
    }
    const { bus, topic } = this.#options
    if (known.length > 0) bus.post(topic, { is: 'durable', names: known } satisfies FromLeader, from)
    if (stored.length > 0) bus.post(topic, { is: 'stored', names: stored } satisfies FromLeader, from)
    this.touch()
  }

  /** Applies a change from another tab. Returns whether it succeeded. */
  #takes(bytes: Uint8Array, from: string): boolean {
    try {
      if (this.#options.copy.take(bytes)) return true
      if (this.#awaitsServer) {
        this.#ahead.add(from)
        return false
      }
    } catch (error) {
      if (!(error instanceof CoreError)) throw error
    }
    // The tab's history has diverged, so send it the full state.
    this.#state(from, true)
    return false
  }

  /** Sends a tab the changes that it is missing, or the full state if necessary. */
  #catchUp({ incarnation, known }: Follow, from: string): void {
    this.#tell()
    if (this.#options.copy.isEntering) return
    const { doc } = this.#options.copy.state
    const lacking = incarnation === doc.incarnation ? doc.changesSince(new VersionVector(known)) : undefined
    if (lacking === undefined) this.#state(from, true)
    else this.#sendRest(from, [this.#writtenOf(lacking)])
    this.touch()
  }

  #sendRest(tab: string, base: readonly Uint8Array[]): void {
    const { incarnation } = this.#options.copy.state.doc
    this.#send(tab, { is: 'state', life: this.#name, incarnation, base, unstored: [], anew: false })
  }

  #writtenOf(bundle: Uint8Array): Uint8Array {
    const { seed } = this.#options.copy.state
    const hidden = new Set(this.#unwritten().map(nameOf))
    if (seed !== undefined) hidden.add(nameOfChange(seed))
    return encodeBundle(readBundle(bundle).filter((bytes) => !hidden.has(nameOfChange(bytes))))
  }

  #unwritten(): readonly LocalChange[] {
    return unwritten(this.#options.copy.state.pending)
  }

  /** Sends the full state except for unwritten changes, which follow once they are written. */
  #state(tab: string, goesOn: boolean): void {
    this.#tell()
    const { doc, pending } = this.#options.copy.state
    const base = baseOf({ doc, pending })?.map((bytes) => bytes.slice())
    if (base === undefined) void this.#stateAsStored(tab, goesOn)
    else this.#sendState(tab, goesOn, base, pending)
  }

  /** Sends the state as read from storage. Used when the unwritten changes can no longer be excluded. */
  async #stateAsStored(tab: string, goesOn: boolean): Promise<void> {
    const { copy } = this.#options
    const name = this.#name
    const { doc } = copy.state
    const known = doc.version()
    const parts = await copy.log?.parts()
    // If the state was replaced in the meantime, the tab has already received the new one.
    if (name !== this.#name || !this.#followers.has(tab)) return
    const since = doc.changesSince(known)
    if (parts === undefined || since === undefined || doc !== copy.state.doc) this.#state(tab, goesOn)
    else this.#sendState(tab, goesOn, [...parts, this.#writtenOf(since)], copy.state.pending)
  }

  #sendState(tab: string, goesOn: boolean, base: readonly Uint8Array[], pending: readonly LocalChange[]): void {
    const changes = pending.filter((own) => own.state !== 'made').map(({ bytes }) => bytes)
    const { incarnation } = this.#options.copy.state.doc
    this.#send(tab, { is: 'state', life: this.#name, incarnation, base, unstored: changes, anew: true, goesOn })
  }

  #send(tab: string, said: StateMessage): void {
    const { bus, topic, copy } = this.#options
    const authors = copy.authors.all
    if (authors.length > 0) bus.post(topic, { is: 'authors', authors } satisfies FromLeader, tab)
    bus.post(topic, copy.extension?.forTab(said) ?? said, tab)
    if (this.#peers.size > 0)
      bus.post(topic, { is: 'peers', peers: [...this.#peers.values()] } satisfies FromLeader, tab)
  }

  #post(said: FromLeader): void {
    const { bus, topic } = this.#options
    if (this.#followers.size > 0) bus.post(topic, said)
  }

  #schedule(): void {
    if (this.#scheduled) return
    this.#scheduled = true
    queueMicrotask(() => {
      this.#scheduled = false
      this.#tell()
    })
  }

  #tell(): void {
    const changes = this.#written.splice(0)
    if (changes.length === 0) return
    this.#post({ is: 'changes', life: this.#name, bytes: encodeBundle(changes.map(({ bytes }) => bytes)) })
    this.#post({ is: 'durable', names: changes.map(nameOf) })
  }

  #status(): LeaderStatus {
    const { isLive, pending, unsaved, storedAtMs, refusal, refused, access, contact, held } = this.#options.replica
    const told = refusal && { code: refusal.code, message: refusal.message }
    const unwritten = new Set(this.#unwritten().map(editIdOf))
    const known = refused.filter(({ id }) => !unwritten.has(id))
    return {
      is: 'status',
      live: isLive,
      pending,
      unsaved,
      storedAtMs,
      refusal: told,
      refused: known,
      access,
      contact,
      held,
      answers: true,
      settles: true,
    }
  }
}

function nameOfChange(bytes: Uint8Array): string {
  const { actor, first, length } = openChange(bytes).header
  return nameOf({ actor, last: first + length - 1 })
}
