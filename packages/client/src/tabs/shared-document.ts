/** Connects the replicas that have one document open. They exchange its content only through the stored log. */
import type { ActorId, FieldSpecs } from '@joinery/core'
import { ClientError } from '@joinery/http-client/common'
import type { AuthorName, Peers } from '@joinery/sync'
import type { Persistence } from '../document/persistence.ts'
import type { DocumentTabs } from '../local/document-tabs.ts'
import { loadRecord } from '../local/load.ts'
import { actorsOf } from '../local/records.ts'
import type { OpenStorage, TabChannel } from '../local/storage-provider.ts'
import type { ReadOn, StoredDocument } from '../local/stored-document.ts'
import { type Bus, logLock } from './bus.ts'
import { ABSENT, DevicePresence } from './presence.ts'
import { collect, readOn } from './read-on.ts'

/** A write takes milliseconds, so a tab that keeps the lock this long is paused, for example by `confirm()`. */
const BLOCKED_MS = 5_000

interface Message {
  /** The sender's first actor, which stays locked for as long as the sender is open. */
  readonly from: ActorId
  /** The rank of the sender's presence. */
  readonly rank: number
  readonly hasWritten?: true
  /** A tab may read a change from the log before its own connection has named the author. */
  readonly authors?: readonly AuthorName[]
}

/** Returns the name of the lock that all replicas of a document hold in shared mode. */
export const openLock = (scope: string, id: string): string => `open/${JSON.stringify([scope, id])}`

export async function joinDocument<S extends FieldSpecs>(bus: Bus, member: Persistence<S>): Promise<DocumentTabs> {
  const self = member.copy.state.actor.id
  const open = bus.hold(openLock(member.scope, member.options.id), { mode: 'shared' })
  return new SharedDocument(bus, member, self, await Promise.all([open, bus.hold(`actor/${self}`)]))
}

class SharedDocument<S extends FieldSpecs> implements DocumentTabs {
  readonly #bus: Bus
  readonly #member: Persistence<S>
  readonly #self: ActorId
  readonly #name: string
  /** Releases the replica's locks. Empty once it is closed. */
  readonly #held: (() => void)[]
  readonly #presence: DevicePresence
  readonly #channel: TabChannel<Message>
  readonly #tasks: (() => void)[] = []
  /** Whether the current round has changed the stored document. */
  #hasWritten: (() => boolean) | undefined
  #toldAuthors: readonly AuthorName[] | undefined
  /** The number of closed tabs whose edits have not been looked for. */
  #departures = 0

  constructor(bus: Bus, member: Persistence<S>, self: ActorId, held: (() => void)[]) {
    this.#bus = bus
    this.#member = member
    this.#self = self
    this.#held = held
    this.#name = logLock(member.scope, member.options.id)
    this.#presence = new DevicePresence(
      self,
      (state) => member.copy.present(state),
      () => this.#post(),
    )
    this.#channel = bus.channel<Message>(this.#name, (message) => this.#hear(message))
    this.#post()
  }

  async exclusively(work: () => Promise<void>): Promise<void> {
    const { host, onStorageError } = this.#member.options.context
    let endWait = host.setTimer(BLOCKED_MS, () => {
      endWait = () => onStorageError(undefined)
      onStorageError(new ClientError('CLIENT_STORAGE_LOCKED', 'waiting for another tab to finish writing'))
    })
    const release = await this.#bus.hold(this.#name).finally(() => endWait())
    try {
      await work()
    } finally {
      if (this.#hasWritten?.()) this.#post({ hasWritten: true })
      this.#hasWritten = undefined
      release()
    }
  }

  readonly readOn: ReadOn = async (stored, record, head) => {
    const departures = this.#departures
    if (!(await readOn(this.#member, stored, record, head))) return false
    if (departures > 0) await collect(this.#member, stored.store)
    this.#departures -= departures
    return true
  }

  beforeWrite(stored: StoredDocument): void {
    const { record, version } = stored
    const { copy, log } = this.#member
    const authors = copy.authors.all
    if (authors !== this.#toldAuthors) this.#post({ authors })
    this.#toldAuthors = authors
    this.#hasWritten = () => record !== stored.record || version !== stored.version || log.loop.failures > 0
    for (const task of this.#tasks.splice(0)) task()
  }

  schedule(task: () => void): void {
    this.#tasks.push(task)
    void this.#member.log.write()
  }

  withoutTabs(peers: Peers['peers']): Peers['peers'] {
    // Without other tabs, a peer with this node id is another user of the device, or has another storage.
    if (this.#presence.others.size === 0) return peers
    return peers.map((peer) => (peer.node === this.#member.options.context.nodeId ? { ...peer, state: ABSENT } : peer))
  }

  present(state: Uint8Array): void {
    this.#presence.set(state)
  }

  async claim({ store, epoch: current }: OpenStorage): Promise<ActorId | undefined> {
    const { scope, options } = this.#member
    for (const { actor, epoch } of actorsOf(await loadRecord(store, scope, options.id))) {
      if (epoch === current && (await this.#lockActor(actor))) return actor
    }
    return undefined
  }

  enter(): void {
    this.#lockActor(this.#member.copy.state.actor.id).catch(() => {
      // The client was closed, and makes no further edits.
    })
  }

  async #lockActor(actor: ActorId): Promise<boolean> {
    const release = await this.#bus.hold(`actor/${actor}`, { ifAvailable: true })
    if (this.#held.length === 0) release?.()
    else if (release) this.#held.push(release)
    return !!release
  }

  close(): void {
    this.#channel.close()
    for (const release of this.#held.splice(0).reverse()) release()
  }

  #post(news?: Partial<Message>): void {
    this.#channel.post({ from: this.#self, rank: this.#presence.rank, ...news })
  }

  #hear({ from, rank, hasWritten, authors }: Message): void {
    const { copy, log } = this.#member
    const isNew = !this.#presence.others.has(from)
    this.#presence.hear(from, rank)
    const unknown = authors?.filter((a) => !copy.authors.all.some((b) => a.first === b.first && a.actor === b.actor))
    if (unknown?.length) copy.authors.add(unknown)
    if (isNew) {
      this.#watch(from).catch(() => {
        // Closing this tab aborts the wait.
      })
      this.#post({ authors: copy.authors.all })
    }
    if (copy.log && hasWritten) void log.write()
  }

  /** Starts a round when a tab has closed. It may have left edits, or ended between a write and its announcement. */
  async #watch(other: ActorId): Promise<void> {
    const { copy, log } = this.#member
    // The second lock waits for this replica's first load.
    for (const name of [`actor/${other}`, this.#name]) (await this.#bus.hold(name, { mode: 'shared' }))()
    if (log.loop.state !== 'open') return
    this.#presence.hear(other, undefined)
    this.#departures += 1
    if (copy.log) void log.write()
  }
}
